import { expect, test } from "vitest";
import { randomOf } from "../../../core/random.ts";
import { clientSketch, LOST, type Sent } from "../../../dev/testing/client-sketch.ts";
import { CHAINS_MAX } from "../../../model/client/backoff.ts";
import type { Round } from "../../../model/client/client-history.ts";
import { conductOf } from "../operations.ts";
import { retriesBackOff } from "./retries-back-off.ts";

const OUTAGE: Sent = { disturbance: "outage", answer: "error", status: 503, hasEffect: false };
const RETRIES = 4;

test.each<[string, (retry: number, chance: number) => number, object]>([
  ["grow and have jitter", backoffMs, { result: "pass" }],
  ["do not grow", (_, chance) => 200 + 100 * chance, failure("do not grow")],
  ["have no jitter", (retry) => 200 * 2 ** retry, failure("have no jitter")],
])("the verdict says if the waits %s", (_, waitMs, expected) => {
  expect(verdictOf(roundsOf("short-outages", OUTAGE, waitMs))).toMatchObject(expected);
});

test.each<[number, number, object]>([
  [5, 4, { result: "fail" }],
  [40, 4, { result: "inconclusive", reason: expect.stringContaining("the machine was busy") }],
  [40, 1, { result: "pass" }],
  [200, 4, { result: "pass" }],
])("judges waits of %d ms after a reset connection, at a slowdown of %d", (ms, slowdown, expected) => {
  const resets = roundsOf("connection-reset", { ...LOST, disturbance: "reset" }, () => ms).map((round) => ({
    ...round,
    end: round.end && { ...round.end, slowdown },
  }));
  expect(verdictOf([...roundsOf("short-outages", OUTAGE, backoffMs), ...resets])).toMatchObject(expected);
});

function backoffMs(retry: number, chance: number): number {
  return 200 * 2 ** retry * (1 + chance);
}

function roundsOf(scenario: string, fault: Sent, waitMs: typeof backoffMs): readonly Round[] {
  const random = randomOf(1);
  const chain = (): readonly Sent[] => {
    let at = 0;
    return Array.from({ length: RETRIES + 1 }, (_, index) => {
      if (index > 0) at += 1000 * waitMs(index - 1, random.next());
      return { ...(index < RETRIES && fault), arrivedAt: at, answeredAt: at };
    });
  };
  const { rounds } = clientSketch(Array.from({ length: CHAINS_MAX }, () => ({ sent: chain() })));
  return rounds.filter((one) => one.scenario === "faulty").map((one) => ({ ...one, scenario }));
}

function verdictOf(rounds: readonly Round[]) {
  const history = clientSketch([]);
  return retriesBackOff.check(conductOf({ ...history, rounds: [...history.rounds, ...rounds] }));
}

function failure(words: string): object {
  return { result: "fail", violations: [{ message: expect.stringMatching(`the waits ${words}$`) }] };
}
