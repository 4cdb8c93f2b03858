/**
 * Reads the target's ground truth over HTTP. The target file has the path, a pointer to the rows, and one for each
 * column.
 */
import { lossInWords, sendOnce } from "../burst/send-once.ts";
import { parseJson, valueAt } from "../core/json.ts";
import { excerpt, type HttpRequest, type Responded } from "../model/target/operation.ts";
import type { Reading } from "./reading.ts";

/** Limit for one response. The ground truth of a test is much smaller. */
const GROUND_TRUTH_BYTES_MAX = 64 * 1024 * 1024;
/** Limit for all replicas together. */
const RESPONSE_MS = 5_000;

export interface HttpGroundTruth {
  readonly http: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly rows: string;
  readonly columns: Readonly<Record<string, string>>;
}

export async function readHttp(
  urls: readonly URL[],
  groundTruth: HttpGroundTruth,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Reading> {
  const [method = "GET", path = "/"] = groundTruth.http.split(" ");
  const request = { method, path, headers: { ...groundTruth.headers }, body: "" };
  const response = await firstResponse(urls, request, signal, timeoutMs);
  if (response.status !== 200) {
    throw new Error(
      `${groundTruth.http} responded ${response.status} with ${excerpt(response.body.text)}, expected 200`,
    );
  }
  const rows = rowsIn(response, groundTruth);
  const names = Object.entries(groundTruth.columns);
  return {
    columns: names.map(([column]) => column),
    rows: rows.map((row) => Object.fromEntries(names.map(([column, pointer]) => [column, valueAt(row, pointer)]))),
  };
}

/** Tries one replica after another, because a fault may have paused or ended one. All return the same rows. */
async function firstResponse(
  urls: readonly URL[],
  request: HttpRequest,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Responded> {
  const share = Math.ceil(Math.min(timeoutMs, RESPONSE_MS) / Math.max(1, urls.length));
  const losses: string[] = [];
  for (const url of urls) {
    const outcome = await sendOnce(url, request, { timeoutMs: share, bytesMax: GROUND_TRUTH_BYTES_MAX, signal });
    if (outcome.kind === "responded") return outcome;
    losses.push(lossInWords(outcome, share));
  }
  throw new Error(`${request.method} ${request.path} got ${[...new Set(losses)].join(", and ") || "no URL"}`);
}

function rowsIn(response: Responded, groundTruth: HttpGroundTruth): readonly unknown[] {
  const document = parseJson(response.body.text);
  if (document === undefined) {
    throw new Error(
      `${groundTruth.http} responded with ${excerpt(response.body.text) || "an empty body"}, expected JSON`,
    );
  }
  const rows = valueAt(document, groundTruth.rows);
  if (Array.isArray(rows)) return rows;
  const place = groundTruth.rows === "" ? "the top of its response" : groundTruth.rows;
  throw new Error(`${groundTruth.http}: found no list at ${place}, expected the rows there`);
}
