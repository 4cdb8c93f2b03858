import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { storedRun } from "../stored-run.ts";
import { loadTarget } from "./load-target.ts";

const OPERATIONS = 20;
/** The number of the last operation. A load sends one extra operation before its traffic. */
const LAST = OPERATIONS + 1;

/** Starts a service that books the last operation of the traffic again, two seconds after its response. */
async function startService(): Promise<string> {
  const [ledger, keys] = [[] as { operation: string }[], new Set<unknown>()];
  const server = createServer(async (request, response) => {
    if (request.method === "GET") return void response.end(JSON.stringify({ rows: ledger }));
    const [{ reference: operation }, key] = [JSON.parse(await text(request)), request.headers["idempotency-key"]];
    if (!keys.has(key)) ledger.push({ operation });
    keys.add(key);
    if (ledger.filter((row) => row.operation.includes("-w")).length === LAST)
      setTimeout(() => ledger.push({ operation }), 2_000);
    response.writeHead(201).end(JSON.stringify({ operation }));
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a load finds a late second effect of its last plain operation, and so does a check of its history", async () => {
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}" } };
  const file = {
    name: "late",
    urls: [await startService()],
    callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
    operations: { create: { request, success: [201], outcome: [] } },
    effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation" } },
    contract: "neutral",
  };
  const folder = await temporaryFiles({ "target.yaml": JSON.stringify(file) });
  const reportDir = join(folder, "reports");
  const mix = { duplicates: 0, retries: 0, mismatches: 0 };
  const report = await loadTarget(
    [{ target: await readTarget(folder) }],
    [],
    { rate: 2 * OPERATIONS, durationMs: 500, latenessMs: 60_000, timeoutMs: 60_000, mix, reportDir },
    { signal: new AbortController().signal, progress: { step: () => undefined, scenario: () => undefined } },
  );
  expect(report.violations).toMatchObject([{ invariant: "at-most-one-effect", count: 1, attempts: [{}] }]);
  const { judgement } = await storedRun(join(reportDir, report.violations[0]?.history ?? ""));
  expect(judgement?.result).toBe("fail");
  expect(judgement?.history.attempts).toBe(report.judged.operations);
});
