import { expect, test } from "vitest";
import type { FaultStep } from "../../model/run/fault.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { poorTarget, richTarget, type TargetFacts } from "./plan-contexts.ts";
import { mistakesIn } from "./plan-mistakes.ts";

const one: AttemptPlan = { operation: "one", endpoint: "create-order", caller: "alice" };
const atClaim = { operation: "one", phase: "claimed", pass: 1 };
const send = (...attempts: readonly AttemptPlan[]): Step => ({ do: "send", attempts });
const race: Step = { do: "burst", barrier: "last-body-byte", attempts: [one, one] };
const during = (fault: FaultStep, ...steps: readonly Step[]): Step => ({ do: "during", fault, steps });

test.each<[string, Step[], TargetFacts?]>([
  ["one: there is no endpoint elsewhere", [send({ ...one, endpoint: "elsewhere" })]],
  ["one: create-order has no caller carol", [send({ ...one, caller: "carol" })]],
  ["one: create-order has no replica 2", [send({ ...one, replica: 2 })]],
  [
    "one: request has no slow handler",
    [send({ ...one, endpoint: "request", caller: "caller", condition: "slow" })],
    poorTarget,
  ],
  ['one: create-order has no payload {"kind":"pair","index":1,"side":"first"}', [send(pair(1))]],
  ["one: the name stands for two operations", [send(one, { ...one, endpoint: "create-charge" })]],
  ["one: was sent before its race", [send(one), race]],
  ["a step send has no attempts", [send()]],
  ["throw at claimed: has no steps", [during({ fault: "throw", at: atClaim })]],
  ["throw at claimed: no attempt of one in its steps", [during({ fault: "throw", at: atClaim }, { do: "join" })]],
  [
    "throw at intent-recorded: create-order has no such phase",
    [during({ fault: "throw", at: { ...atClaim, phase: "intent-recorded" } }, send(one))],
  ],
  [
    "hang at claimed: another fault waits at the same place of one",
    [during({ fault: "throw", at: atClaim }, during({ fault: "hang", at: atClaim }, send(one)))],
  ],
  ["throw: cannot be injected into this service", [during({ fault: "throw" }, send(one))]],
  [
    "kill-replica: cannot be injected into this service",
    [during({ fault: "kill-replica" }, { do: "join" })],
    { ...richTarget, canKill: false },
  ],
])("a broken plan gets the message: %s", (mistake, steps, facts = richTarget) => {
  expect(mistakesIn(steps, facts)).toContain(mistake);
});

test("a plan that keeps the rules has no mistakes", () => {
  const steps = [
    race,
    send(one),
    during({ fault: "throw", at: atClaim }, send(one)),
    during({ fault: "kill-replica" }),
  ];
  expect(mistakesIn(steps, richTarget)).toEqual([]);
});

function pair(index: number): AttemptPlan {
  return { ...one, payload: { kind: "pair", index, side: "first" } };
}
