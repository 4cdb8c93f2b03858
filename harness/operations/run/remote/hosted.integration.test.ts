import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { SANDBOX_TOKEN, type SandboxOptions, startSandbox } from "../../../dev/testing/hosted-sandbox.ts";
import type { Report } from "../../../report/report.ts";

const CAP = 60;

/** Each run must keep its cap, its bound, and its secret. */
async function runAt(options: SandboxOptions, ...flags: string[]) {
  using sandbox = await startSandbox({ oldRows: 200, hasOthers: true, ...options });
  const { url, truth } = sandbox;
  const directory = await mkdtemp(join(tmpdir(), "idemproof-hosted-"));
  await using _ = { [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) };
  const curl = `curl ${url}/p -H 'Authorization: Bearer ${SANDBOX_TOKEN}' -d amount=1999 -d currency=usd`;
  const { stdout, stderr } = await idemproof([
    ...["run", "--curl", curl, "--contract", "neutral", "--effects", "GET /p", "--max-objects", String(CAP)],
    ...["--quick", "--json", "--except", "client-network", "--report-dir", directory, ...flags],
  ]);
  expect(truth.created.length).toBeLessThanOrEqual(CAP);
  expect(truth.requests).toBeLessThanOrEqual(Number(/at most (\d+) requests/.exec(stderr)?.[1]));
  expect(stdout + stderr + (await readFile(join(directory, "history.ndjson")))).not.toContain(SANDBOX_TOKEN);
  const report: Report = JSON.parse(stdout);
  const failed = report.invariants.flatMap(({ id, verdict }) => (verdict === "fail" ? id : []));
  const atOnce = report.routes?.[0]?.cells?.find(({ situation }) => situation === "at-once");
  return { ...report, failed, atOnce, truth };
}

test.concurrent("a whole list proves a loss", async () => {
  expect((await runAt({ defect: "loses" })).failed).toEqual(["acknowledged-effect-exists"]);
});

test.concurrent("a correct sandbox with a lagging list passes within --rate-limit, and the report has its ids", async () => {
  const { verdict, spent, truth } = await runAt({ limit: 15, lagMs: 700, paging: "cursor" }, "--rate-limit", "15/s");
  expect([verdict, truth.throttled]).toEqual(["pass", 0]);
  expect(spent?.created?.toSorted()).toEqual(truth.created.toSorted());
});

test.concurrent("a service that executes every request fails within the cap, behind a limit that no header names", async () => {
  const { failed, spent, truth } = await runAt({ defect: "always", limit: 20, bucket: 10 });
  expect(failed).toContain("at-most-one-effect");
  expect(spent?.throttled).toBe(truth.throttled);
});

test.concurrent("a 429 for a duplicate in flight is no rate limit, and equal objects of others are no duplicates", async () => {
  const { verdict, spent, atOnce } = await runAt({ conflict: 429, hasNoText: true, latencyMs: 60 });
  expect({ verdict, ...spent }).toMatchObject({ verdict: "pass", conflictsWith429: true });
  expect(atOnce?.trials).toContainEqual(expect.objectContaining({ name: "duplicates-at-once", result: "right" }));
  expect(atOnce?.state).toBe("pass");
});

test.concurrent("a hidden race fails without a marker, and a link to another host gets no request", async () => {
  using other = await startSandbox();
  const { atOnce } = await runAt({ defect: "race", hasNoText: true, latencyMs: 60, linksTo: other.url });
  expect([atOnce?.state, other.truth.requests]).toEqual(["fail", 0]);
});

test.concurrent("a part of a list proves a duplicate, and no loss", async () => {
  const part = { paging: "dead-end", oldRows: 0, isOldestFirst: true, latencyMs: 60 } as const;
  const [correct, racing] = await Promise.all([runAt(part), runAt({ ...part, defect: "race" })]);
  expect([correct.verdict, correct.failed, racing.failed]).toEqual(["inconclusive", [], ["at-most-one-effect"]]);
});

test.concurrent("an optional key passes with a recommendation, and needs no repeat", async () => {
  const report = await runAt({}, "--contract", "ietf-07", "--only", "missing-key");
  expect(report.verdict).toBe("pass");
  expect(JSON.stringify(report)).toContain("missing-key-is-rejected.1");
  expect(JSON.stringify(report)).not.toMatch(/(?<!the script )could not run/);
});

test.concurrent("a contract that does not fit gets flags as advice, and no repeat", async () => {
  const only = ["--only", "other-payload-after-completion,each-field-changed"];
  const text = JSON.stringify(await runAt({}, "--contract", "stripe-v1", ...only));
  expect(text).toContain("that way, use --contract ietf-07");
  expect(text).toContain("other fields in --outcome");
  expect(text).not.toMatch(/did not help|a further request could exceed/);
});

test.concurrent("a 403 that a fresh request gets only at speed is throttling, and a 503 for a duplicate is not", async () => {
  const limited = await runAt({ limit: 6, bucket: 6, limitStatus: 403, oldRows: 0, latencyMs: 60 });
  expect([limited.failed, limited.spent?.throttlesWith]).toEqual([[], [403]]);
  const { spent, atOnce } = await runAt({ conflict: 503, latencyMs: 60 }, "--only", "duplicates-at-once");
  expect([spent?.throttled, spent?.throttlesWith]).toEqual([0, undefined]);
  expect(atOnce?.state).not.toBe("undecided");
});

test.concurrent("a limit without a burst leaves the race undecided, and the cap to the retries", async () => {
  const limit = { limit: 5, bucket: 1, limitStatus: 503, oldRows: 0 };
  const { verdict, routes } = await runAt(limit, "--only", "duplicates-at-once,retry-after-answer");
  expect(verdict).toBe("inconclusive");
  expect(routes?.[0]?.cells?.slice(0, 2)).toMatchObject([
    { situation: "retry", state: "pass" },
    { state: "undecided", reason: expect.stringContaining("duplicates cannot overlap") },
  ]);
});

test.concurrent("neutral accepts a replay with 409, unless the list shows a second object", async () => {
  const respond = (body: object, isReplay: boolean) =>
    isReplay ? { status: 409, body: { error: "created before" } } : { status: 201, body };
  const [correct, broken] = await Promise.all([runAt({ respond }), runAt({ respond, defect: "always" })]);
  expect(correct).toMatchObject({ verdict: "pass", spent: { watchedMs: expect.any(Number) } });
  expect(broken.failed).toContain("at-most-one-effect");
});

test.concurrent("a long replay may have a new trace id under any name, but no new id of its object", async () => {
  const withNew = (name: string) => (body: object, isReplay: boolean) => ({
    status: 201,
    body: { terms: "x".repeat(20_000), ...body, ...((isReplay || name !== "id") && { [name]: randomUUID() }) },
  });
  const flags = ["--contract", "ietf-07", "--only", "retry-after-answer"];
  const [traced, wrong] = await Promise.all(
    ["ray_id", "id"].map((name) => runAt({ respond: withNew(name) }, ...flags)),
  );
  expect(traced?.verdict).toBe("pass");
  expect(wrong?.failed).toContain("replay-is-identical");
});
