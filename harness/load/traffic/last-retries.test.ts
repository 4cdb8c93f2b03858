import { expect, test } from "vitest";
import type { Outcome } from "../../model/target/operation.ts";
import type { Target } from "../../model/target/target.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import type { JourneyStep } from "../journeys/journey.ts";
import { keyFindings } from "../journeys/key-findings.ts";
import type { ReadyJourneys } from "../journeys/ready-journeys.ts";
import { needsRetry } from "./last-retries.ts";
import type { Operation, TrafficParts } from "./operation.ts";
import { UnresolvedKeys } from "./unresolved-keys.ts";

const LOCKED = responded(409, "the request is in progress");

function responded(status: number, text = ""): Outcome {
  return { kind: "responded", status, headers: {}, body: { text, bytes: text.length } };
}

function targetWith(leaseMs: string): Target {
  const operations = { pay: { request: { path: "/payments", body: { reference: "${operation}" } } } };
  const file = { name: "shop", urls: ["http://127.0.0.1:1"], operations, contract: { extends: "neutral", leaseMs } };
  return parseTarget(file, ".", (complaints) => new Error(JSON.stringify(complaints)) as never);
}

/** Retries a key that always gets `outcome`, on a clock that advances by a minute at each reading. */
async function operationGaps(target: Target, outcome: Outcome): Promise<readonly string[]> {
  let time = 0;
  const now = () => (time += 60_000_000);
  const keys = new UnresolvedKeys({ stage: { target, now } } as unknown as TrafficParts, () => true);
  const send = async () => ({ outcome, result: "conflict" });
  const operation = { mixed: { name: "pay" }, window: { holders: 0 }, begunAt: 0, send, end: async () => undefined };
  keys.add(operation as unknown as Operation, "conflict");
  await keys.retry(undefined as never, new AbortController().signal);
  return keys.gaps;
}

function journeyFindings(target: Target) {
  const step = { route: "POST /payments" } as JourneyStep;
  const ready = { stage: { target, secrets: [], now: () => 0 } } as unknown as ReadyJourneys;
  return keyFindings(ready, [{ sign: "locked", step, key: "k-1", outcome: LOCKED, count: 2 }]);
}

test("an operation whose key may be locked for longer than a load waits is not proved", async () => {
  const target = targetWith("5m");
  expect(await operationGaps(target, LOCKED)).toEqual([expect.stringMatching(/^at pay, 1 sampled key.*longer lock/)]);
  expect(await operationGaps(target, responded(201))).toEqual([]);
});

test("the locked key of a journey fails after a short lease, and is not proved during a long one", async () => {
  expect(await journeyFindings(targetWith("1s"))).toMatchObject({ violations: [{ key: "k-1" }], gaps: [] });
  expect(await journeyFindings(targetWith("5m"))).toMatchObject({
    violations: [],
    gaps: [expect.stringMatching(/^at POST .payments, 2 sampled keys.*longer lock/)],
  });
});

test.each<[string, Outcome, boolean]>([
  ["a conflict", LOCKED, true],
  ["a timeout", { kind: "indeterminate", reason: "timeout" }, true],
  ["overload", responded(503), true],
  ["an error that may be stored", responded(500), false],
  ["a refusal", responded(402), false],
])("after the load, a client decides whether to retry %s", (_, outcome, retries) => {
  expect(needsRetry(targetWith("1s").contract, outcome)).toBe(retries);
});
