import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { readHistory } from "../../history/read-history.ts";
import { comparedWith } from "../../report/known.ts";
import { reportSchema } from "../../report/report.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { provedRun } from "../judge/judge-run.ts";
import { reportOf } from "../reports/run-report.ts";
import { run } from "../run/engine.ts";
import { loadScenarios } from "../scenarios.ts";

interface Defects {
  readonly keepsLastKey?: true;
  readonly races?: true;
  readonly ignoresCaller?: true;
  /** The service forgets the key of exactly one retry. */
  readonly forgetsOnce?: true;
  /** The service fails a request while another key is in flight, as if both shared one database connection. */
  readonly sharesConnection?: true;
  /** The service reaches its rate limit when the minimisation trials begin. */
  readonly limitsTrials?: true;
}

async function serviceWith(defects: Defects, hasBegun: () => boolean, isMinimising: () => boolean) {
  const { keepsLastKey, races, ignoresCaller, forgetsOnce, sharesConnection } = defects;
  let hasMetStranger = false;
  let busyWith: string | null = null;
  const orders: object[] = [];
  const keys = new Map<string, { readonly body: string; readonly order: object }>();
  let hasForgotten = false;
  const server = createServer(async (request, response) => {
    const respond = (status: number, body: object): void =>
      void response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    if (request.method === "GET") return respond(200, { orders });
    const body = await text(request);
    if (defects.limitsTrials && isMinimising()) return respond(429, {});
    const key = `${ignoresCaller ? "" : request.headers.authorization} ${request.headers["idempotency-key"]}`;
    if (forgetsOnce && !hasForgotten && hasBegun()) hasForgotten = keys.delete(key);
    const known = keys.get(key);
    if (known !== undefined) return respond(201, known.order);
    // Fail the first request of a scenario, as if it collided with a request from outside the plan.
    const meetsStranger = sharesConnection && !hasMetStranger && hasBegun();
    hasMetStranger ||= hasBegun();
    if (meetsStranger || (busyWith !== null && busyWith !== key && hasBegun())) return respond(500, {});
    if (sharesConnection) busyWith = key;
    if (races || sharesConnection) await sleep(30);
    busyWith = null;
    const order = { id: `o${orders.length + 1}`, reference: JSON.parse(body).reference };
    orders.push(order);
    if (keepsLastKey) keys.clear();
    keys.set(key, { body, order });
    respond(201, order);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function runAgainst(defects: Defects, scenarios: readonly string[]) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-minimise-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const events: string[] = [];
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}" } };
  const file = {
    name: "broken",
    urls: [
      await serviceWith(
        defects,
        () => events.includes("scenario"),
        () => events.includes("printed"),
      ),
    ],
    callers: { alice: { headers: { authorization: "token-1" } }, bob: { headers: { authorization: "token-2" } } },
    operations: { create: { request, success: [201], outcome: [] } },
    contract: "neutral",
    effects: { http: "GET /orders", rows: "/orders", columns: { operation: "/reference" } },
  };
  const target = parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints)));
  const judgement = await run(target, await loadScenarios(scenarios), {
    size: { seed: 1, rounds: 2, samples: 1, concurrency: 4 },
    timeoutMs: 40_000,
    directory,
    version: "0",
    command: "test",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined, failure: () => events.push("printed") },
    onEvent: ({ type }) => events.push(type),
    minimises: () => true,
  });
  const report = reportSchema.parse(reportOf(judgement));
  const stored = await readHistory(join(directory, "history.ndjson"));
  expect(reportOf(provedRun(stored))).toEqual(report);
  const { experiments: _, ...withoutTrials } = stored;
  return { report, events, plain: reportOf(provedRun(withoutTrials)) };
}

test("a key that a newer one displaces gets a recipe of three requests, and the trials change no count", async () => {
  const { report, plain, events } = await runAgainst({ keepsLastKey: true }, ["retry-after-answer"]);
  expect(report.causes).toMatchObject([
    {
      repair: "keep-keys-longer",
      recipe: {
        words: ["send A", "send B with another key", "send A again"],
        failed: 3,
        tries: 3,
        controls: [{ without: "other-key", words: ["send A", "send A again"], fine: 3, tries: 3 }],
        failure: { trigger: "plain" },
      },
    },
  ]);
  const countsOf = ({ verdict, attempts, durationMs, reconciliation, scenarios, invariants: all }: typeof report) => [
    { verdict, attempts, durationMs, reconciliation, scenarios },
    all.map(({ violationCount }) => violationCount),
  ];
  expect(countsOf(report)).toEqual(countsOf(plain));
  expect([comparedWith(report, [plain]).result, comparedWith(plain, [report]).result]).toEqual(["pass", "pass"]);
  expect(events.indexOf("printed")).toBe(events.indexOf("trial") - 1);
});

test("two defects are two causes, each with its own recipe", async () => {
  const scenarios = ["duplicates-at-once", "same-key-other-caller"];
  const { report } = await runAgainst({ races: true, ignoresCaller: true }, scenarios);
  expect(report.causes?.map(({ repair, recipe }) => [repair, recipe?.words])).toEqual([
    ["atomic-claim", ["send A twice at once"]],
    ["scope-by-caller", ["send A", "send B with the key of A and another user (bob)"]],
  ]);
});

test("a failure that no trial repeats still fails the run, and is shown as it was", async () => {
  const { report, plain } = await runAgainst({ forgetsOnce: true }, ["retry-after-answer"]);
  expect(report.verdict).toBe("fail");
  expect(report.causes).toEqual([{ ...plain.causes?.[0], notMinimised: expect.stringMatching(/did not fail again/) }]);
});

test("trials that a rate limit refuses take nothing from the failure", async () => {
  const { report, plain } = await runAgainst({ keepsLastKey: true, limitsTrials: true }, ["retry-after-answer"]);
  expect(report.causes).toEqual([{ ...plain.causes?.[0], notMinimised: expect.stringContaining("(429)") }]);
  expect(report.causes?.[0]?.repair).toBe("keep-keys-longer");
});

test("a violation that no trial repeats joins the recipe that has its symptom", async () => {
  const { report } = await runAgainst({ forgetsOnce: true, races: true }, ["look-alike-keys", "duplicates-at-once"]);
  expect(report.causes).toMatchObject([{ repair: "atomic-claim", recipe: { words: ["send A twice at once"] } }]);
  expect(report.causes?.[0]?.scenarios).toEqual(expect.arrayContaining(["look-alike-keys", "duplicates-at-once"]));
});

test("a failure that needs the request of another scenario gets a recipe with two keys at once", async () => {
  const { report } = await runAgainst({ sharesConnection: true }, ["retry-after-answer"]);
  expect(report.causes).toMatchObject([{ recipe: { words: ["send A and B with another key at once"] } }]);
});

test("a run that passes has no trials", async () => {
  const { report, events } = await runAgainst({}, ["retry-after-answer"]);
  expect([report.verdict, events.includes("trial")]).toEqual(["pass", false]);
});
