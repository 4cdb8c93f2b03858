import { expect, test } from "vitest";
import { reportOf } from "../api/reports/run-report.ts";
import { answer, effect, HistorySketch, SCENARIO } from "../dev/testing/history-builder.ts";
import { historyOf } from "../history/history-builder.ts";
import { neutral } from "../model/contracts/neutral.ts";
import type { BlockedKey } from "../model/run/blocked-key.ts";
import type { RunFacts } from "../model/run/event.ts";
import type { Outcome } from "../model/target/operation.ts";
import { invariants } from "../operations/judge/invariants/list.ts";
import { judge } from "../operations/judge/judge.ts";
import { summaryRows } from "./reporters/summary-rows.ts";

const DAY_MS = 86_400_000;
const AGED = { agedMs: 600_000 };
const PROCESSING = answer(200, { status: "processing" });

const claim = (lastsMs: number | null, hasStart = false) => ({
  claim: { table: "claims", hasStart, ...(lastsMs !== null && { expiry: { lastsMs, at: lastsMs * 1000 } }) },
});

interface Case {
  readonly retries?: Outcome;
  readonly run?: Partial<RunFacts>;
  /** When a new key succeeds. */
  readonly freshAt?: number;
}

/** The holder is killed, and its client retries for 6 s. The last retry of the run comes after 40 s. */
function judged(key: Partial<BlockedKey>, { retries = answer(409), run, freshAt = 5_500 }: Case = {}) {
  const sketch = new HistorySketch()
    .contract({ ...neutral, stillProcessing: { status: 200, pointer: "/status", value: "processing" } })
    .attempt({}, 0, 20, { kind: "indeterminate", reason: "reset" })
    .fault("kill-replica", { replica: 0 }, 10, 30)
    .attempt({ operation: "fresh", key: "fresh", persistent: true }, freshAt, freshAt + 10, answer(201, { id: 1 }));
  for (const at of [3_000, 4_000, 5_000, 6_000, 40_000]) sketch.attempt({ persistent: true }, at, at + 10, retries);
  sketch.event({ type: "claim", at: 41e6, scenario: SCENARIO, key: { operation: "op", gaveUpAt: 6e6, ...key } });
  const events = sketch
    .books([effect("fresh")])
    .events()
    .map((one) => (one.type === "run" ? { ...one, run: { ...one.run, ...run } } : one));
  const report = reportOf(judge(historyOf(events), invariants));
  const row = (id: string) => summaryRows(report).find((one) => one.id === id)?.text;
  const { verdict, causes, weakEvidence } = report;
  return { verdict, stuck: row("stuck"), fails: row("fails-for-good"), repair: causes?.[0]?.repair, weakEvidence };
}

test("a claim of a day fails the run", () => {
  const failed = { verdict: "fail", stuck: "found in 1 scenario: blocked for 24 h", repair: "shorten-claims" };
  expect(judged(claim(DAY_MS))).toMatchObject(failed);
  expect(judged({ ...claim(DAY_MS, true), ...AGED })).toMatchObject(failed);
  expect(judged(claim(DAY_MS), { retries: PROCESSING })).toMatchObject(failed);
});

test("a claim that ends in time is no failure, and the summary says that the run did not see its end", () => {
  expect(judged(claim(300_000))).toMatchObject({
    verdict: "pass",
    stuck: expect.stringMatching(/^none apart from 1 key whose claim ends after 5 min; the run did not wait for that/),
  });
  expect(judged(claim(300_000), { retries: answer(500) }).fails).toMatch(/^none in the trials that ran/);
});

test.each([
  ["may have a lease in the code", claim(DAY_MS, true)],
  ["has no expiry", { ...claim(null, true), ...AGED }],
  ["is not watched", {}],
])("a claim that %s is a question, which the answer `never` makes a failure", (_, key) => {
  const asked = judged(key);
  expect(asked).toMatchObject({ verdict: "pass", stuck: "undecided: blocked keys" });
  expect(asked.weakEvidence?.[0]?.choices.map(({ line }) => line)).toContain("contract.leaseMs: never");
  expect(judged(key, { run: { undecided: "inconclusive" } }).verdict).toBe("inconclusive");
  expect(judged(key, { run: { hasNoLease: true } })).toMatchObject({
    verdict: "fail",
    stuck: expect.stringMatching(/blocked for (ever|24 h)$/),
  });
});

test("retries that all get 500 are a permanent failure only if a new key succeeded meanwhile", () => {
  expect(judged({}, { retries: answer(500) })).toMatchObject({
    verdict: "fail",
    fails: "found in 1 scenario",
    repair: "resume-after-errors",
  });
  expect(judged({}, { retries: answer(500), freshAt: 2_500 }).fails).toBe("undecided: blocked keys");
});
