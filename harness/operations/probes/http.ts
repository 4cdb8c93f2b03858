/**
 * Reads effect rows from an HTTP endpoint. The target file gives the path, a JSON pointer to the rows, and a pointer
 * for each column.
 */

import { valueAt } from "../../core/json.ts";
import { lossInWords, sendOnce } from "../../http/burst/send-once.ts";
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import type { Reading } from "../../service/stores/reading.ts";
import { type ListSource, PageReader } from "./list/page-reader.ts";
import { type ListRows, type PagedList, rowsOn } from "./list/paged-list.ts";

/** The size limit for one response. A test produces far less data. */
const GROUND_TRUTH_BYTES_MAX = 64 * 1024 * 1024;
/** The total timeout for a request, divided among the replicas that may be tried. */
const RESPONSE_MS = 5_000;

export interface HttpGroundTruth {
  readonly http: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly rows: string;
  readonly columns: Readonly<Record<string, string>>;
}

/**
 * Which pages to read. `unannounced` also tries pages that no other page points to. `whole` also reads pages with old
 * rows.
 */
export type Extent = "announced" | "unannounced" | "whole";

interface Sending {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** A send function that respects the service's rate limit. Default: `sendOnce`. */
  readonly send?: typeof sendOnce | undefined;
}

type Followed = { readonly list: PagedList; readonly read: (extent: Extent) => Promise<Reading> };

const followed = new WeakMap<object, Followed>();

/** Makes all later reads of `source` use the paginated `list`. Concurrent reads share their requests. */
export function followList(
  source: HttpGroundTruth,
  list: PagedList,
  readingIn: (rows: readonly unknown[], extent: Extent) => Reading | Promise<Reading>,
): void {
  const running = new Map<Extent, Promise<ListRows>>();
  const read = async (extent: Extent): Promise<Reading> => {
    const reading = running.get(extent) ?? readList(list, extent).finally(() => running.delete(extent));
    running.set(extent, reading);
    const { rows, ...rest } = await reading;
    return { ...(await readingIn(rows, extent)), ...rest };
  };
  followed.set(source, { list, read });
}

export function readList(list: PagedList, extent: Extent): Promise<ListRows> {
  return extent === "whole" ? list.readWhole() : list.read(extent === "unannounced");
}

export function listOf(source: object | undefined): PagedList | undefined {
  return source && followed.get(source)?.list;
}

export async function readHttp(
  urls: readonly URL[],
  groundTruth: HttpGroundTruth,
  sending: Sending,
  extent: Extent,
): Promise<Reading> {
  const known = followed.get(groundTruth);
  if (known) return known.read(extent);
  const [method, path = "/"] = groundTruth.http.split(" ");
  const reader = new PageReader(listSourceOf(urls, groundTruth, sending), groundTruth.rows, groundTruth.columns["id"]);
  const first = await reader.page(path);
  if (!Array.isArray(valueAt(first.document, groundTruth.rows))) {
    const place = groundTruth.rows === "" ? "the top of its response" : groundTruth.rows;
    throw new Error(`${groundTruth.http}: found no list at ${place}, expected the rows there`);
  }
  const { rows, ...rest } = await rowsOn(reader.from(first, method === "GET" && extent !== "announced"));
  return { ...readingOf(rows, groundTruth), ...rest };
}

export function readingOf(rows: readonly unknown[], { columns }: HttpGroundTruth): Reading {
  const names = Object.entries(columns);
  return {
    columns: names.map(([column]) => column),
    rows: rows.map((row) => Object.fromEntries(names.map(([column, pointer]) => [column, valueAt(row, pointer)]))),
  };
}

export function listSourceOf(
  urls: readonly URL[],
  { http, headers = {} }: Pick<HttpGroundTruth, "http" | "headers">,
  sending: Sending,
): ListSource {
  const [method = "GET"] = http.split(" ");
  const [base] = urls;
  if (base === undefined) throw new Error(`${http} got no URL`);
  return { line: http, base, get: (path) => firstResponse(urls, { method, path, headers, body: "" }, sending) };
}

/** Tries one replica after another, because a fault may have paused or ended one. All return the same rows. */
async function firstResponse(
  urls: readonly URL[],
  request: HttpRequest,
  { signal, timeoutMs, send = sendOnce }: Sending,
): Promise<Responded> {
  const share = Math.ceil(Math.min(timeoutMs, RESPONSE_MS) / Math.max(1, urls.length));
  const losses: string[] = [];
  for (const url of urls) {
    const outcome = await send(url, request, { timeoutMs: share, bytesMax: GROUND_TRUTH_BYTES_MAX, signal });
    if (outcome.kind === "responded") return outcome;
    losses.push(lossInWords(outcome, share));
  }
  throw new Error(`${request.method} ${request.path} got ${[...new Set(losses)].join(", and ")}`);
}
