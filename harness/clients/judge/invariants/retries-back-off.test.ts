import { expect, test } from "vitest";
import { randomOf } from "../../../core/random.ts";
import { clientSketch, type Sent } from "../../../dev/testing/client-sketch.ts";
import { CHAINS_MAX } from "../../../model/client/backoff.ts";
import { conductOf } from "../operations.ts";
import { retriesBackOff } from "./retries-back-off.ts";

const OUTAGE: Sent = { disturbance: "outage", answer: "error", status: 503, hasEffect: false };
const RETRIES = 4;

test.each<[string, (retry: number, chance: number) => number, object]>([
  ["grow and have jitter", (retry, chance) => 200 * 2 ** retry * (1 + chance), { result: "pass" }],
  ["do not grow", (_, chance) => 200 + 100 * chance, failure("do not grow")],
  ["have no jitter", (retry) => 200 * 2 ** retry, failure("have no jitter")],
])("the verdict says if the waits %s", (_, waitMs, expected) => {
  const random = randomOf(1);
  const chain = (): readonly Sent[] => {
    let at = 0;
    return Array.from({ length: RETRIES + 1 }, (_, index) => {
      if (index > 0) at += 1000 * waitMs(index - 1, random.next());
      return { ...(index < RETRIES && OUTAGE), arrivedAt: at, answeredAt: at };
    });
  };
  const history = clientSketch(Array.from({ length: CHAINS_MAX }, () => ({ sent: chain() })));
  const rounds = history.rounds.map((one) => (one.scenario === "faulty" ? { ...one, scenario: "short-outages" } : one));
  expect(retriesBackOff.check(conductOf({ ...history, rounds }))).toMatchObject(expected);
});

function failure(words: string): object {
  return { result: "fail", violations: [{ message: expect.stringMatching(`the waits ${words}$`) }] };
}
