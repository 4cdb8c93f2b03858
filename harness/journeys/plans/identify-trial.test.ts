import { expect, test } from "vitest";
import type { ObjectStep, TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../model/run/trial-steps.ts";
import { identityOf } from "./identify-trial.ts";
import { sequenceTrial } from "./route-plans.ts";

const PAY = "POST /pay #2";
const at = { kind: "write", place: "orders", nth: 2, statement: { name: "insert 7", nth: 2 } } as const;
const race = (step: ObjectStep) => trialOf("interleaving", [step]);
const variation = (words: string) => sequenceTrial("variation", [PAY, `${PAY} ${words}`]);

// Users' known-failures files contain these trial names, so the names must never change.
test.each<[string, TrialPlan]>([
  ["a repeat", sequenceTrial("repeat", [PAY, PAY])],
  ["a repeat after POST /ship", sequenceTrial("repeat", [PAY], { start: { after: "POST /ship #3" } })],
  ["a race with its duplicate", race({ do: "overtake", members: [PAY, PAY], at })],
  ["a race with its duplicate", trialOf("at-once", [{ do: "deliver", members: [PAY, PAY] }])],
  ["a race with POST /ship", race({ do: "overtake", members: ["POST /ship for the same object", PAY], at })],
  ["a race with the next run of its job", race({ do: "overtake", members: [PAY], at })],
  ["a race for the last place", { ...race({ do: "overtake", members: [PAY, PAY], at }), start: { repeats: 3 } }],
  ["an expired lease before a write to orders", race({ do: "overtake", members: [PAY, PAY], at, pauseMs: 65_000 })],
  [
    "an error at a write to orders",
    trialOf("fault", [{ do: "fail", member: PAY, fault: { id: "write-refused", at } }]),
  ],
  ["a kill before a write to orders", trialOf("fault", [{ do: "fail", member: PAY, fault: { id: "kill", at } }])],
  ["its key with another amount", variation("with another amount")],
  ["the key of another user", variation("as the user of POST /ship")],
  ["the key of POST /ship", variation("with the key of POST /ship #2")],
])("a trial keeps the name: %s", (name, plan) => {
  expect(identityOf(plan, { route: "POST /pay", requests: {} }).name).toBe(name);
});
