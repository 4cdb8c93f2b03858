import { expect, test } from "vitest";
import { randomOf } from "../../../core/random.ts";
import { type Disturbable, inTurn, membersIn, trialOf } from "../../../model/run/trial-steps.ts";
import { faultTrials } from "./handler-faults.ts";
import { randomTrial } from "./random-trials.ts";

const EVENTS = ["created", "updated", "deleted"];
const sequence = trialOf("clean", inTurn(["subscribe", ...EVENTS]), { story: "cancellation" });

function drawn(disturbable: Disturbable) {
  const random = randomOf(7);
  return Array.from({ length: 200 }, () => {
    const trial = randomTrial(disturbable, random);
    const sent = trial.steps.flatMap(membersIn);
    return { ...trial, sent, isInOrder: [...new Set(sent)].join() === ["subscribe", ...EVENTS].join() };
  });
}

test("a random trial has every member, and its kind says whether their order was changed", () => {
  const trials = drawn({ sequence, movable: EVENTS, repeatable: EVENTS });
  for (const { sent, kind, isInOrder, story } of trials) {
    expect(sent.lastIndexOf("subscribe")).toBe(0);
    expect(new Set(sent).size).toBe(4);
    expect(sent.length).toBeGreaterThan(4);
    expect([kind === "order", story]).toEqual([!isInOrder, "cancellation"]);
  }
  expect(new Set(trials.map(({ kind }) => kind))).toEqual(new Set(["order", "repeat", "at-once"]));
});

test("a random trial with a fault keeps the clean order, and its fault comes first", () => {
  const point = { kind: "call", place: "POST /send" } as const;
  const [faulty = sequence] = faultTrials(sequence, (member) => (member === "updated" ? [point] : []));
  for (const { kind, isInOrder, steps } of drawn({ sequence: faulty, movable: [], repeatable: ["updated"] })) {
    expect([kind, isInOrder]).toEqual(["fault", true]);
    expect(steps.find((step) => membersIn(step).includes("updated"))?.do).toBe("fail");
  }
});
