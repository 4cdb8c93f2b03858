import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { serving } from "../../dev/testing/stage.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { copies } from "../../operations/plan/attempts.ts";
import { remarksOf } from "../../report/reporters/remarks.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { reportOf } from "../reports/run-report.ts";
import { run } from "./engine.ts";

const plan = { operation: "one", endpoint: "create", caller: "alice" };
const SCENARIO: Scenario = {
  id: "tested",
  title: "",
  requirement: "",
  exercises: [],
  plan: () => [{ do: "send", attempts: copies(2, plan) }],
};

/** `statusOf` gets the number of each request of the scenario, from 1. If it returns null, the connection is reset. */
async function runAgainst(statusOf: (request: number) => number | null) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-repeats-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const keys: string[] = [];
  let hasBegun = false;
  await using server = await serving((key, respond, request) => {
    const status = hasBegun ? statusOf(keys.push(key)) : 201;
    if (status === null) request.socket.resetAndDestroy();
    else respond({ status: String(status), replayed: String(keys.indexOf(key) < keys.length - 1) });
  });
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}" } };
  const file = {
    name: "broken",
    urls: [server.url.href],
    callers: { alice: { headers: {} } },
    operations: { create: { request, success: [201], outcome: [] } },
    contract: { extends: "neutral", replay: { marker: { header: "replayed", value: "true" } } },
    tables: { undecided: "warn" },
  };
  const target = parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints)));
  const judgement = await run(target, [SCENARIO], {
    size: { seed: 1, rounds: 1, samples: 1, concurrency: 2 },
    timeoutMs: 20_000,
    directory,
    version: "0",
    command: "test",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined },
    onEvent: ({ type }) => {
      hasBegun ||= type === "scenario";
    },
  });
  const report = reportOf(judgement);
  expect(reportOf(judge(await readHistory(join(directory, "history.ndjson")), invariants))).toEqual(report);
  return { report, keys, repeats: report.scenarios[0]?.repeats };
}

test("a scenario without responses is repeated after a retry of its open key, and the report names the repeat", async () => {
  const { report, keys, repeats } = await runAgainst((request) => (request <= 2 ? null : 201));
  expect(report).toMatchObject({ verdict: "pass", reasons: [] });
  expect(repeats).toEqual([
    { remedy: "run-again", reason: expect.stringContaining("2 of 2 attempts got no response") },
  ]);
  expect(keys.map((key) => key === keys[0])).toEqual([true, true, true, false, false]);
  expect(remarksOf(report).map(({ text }) => text)).toContain("repeated alone, with longer timeouts: tested");
});

test("a violation in a repeat fails the run", async () => {
  const { report } = await runAgainst((request) => (request <= 2 ? null : request === 5 ? 500 : 201));
  expect(report.verdict).toBe("fail");
});

test("a run that has failed is not repeated", async () => {
  const { report, repeats } = await runAgainst((request) => (request === 1 ? null : 500));
  expect([report.verdict, repeats]).toEqual(["fail", undefined]);
});
