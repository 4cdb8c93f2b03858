import { expect, test } from "vitest";
import { Explorer, type State, type Transition } from "./explorer.ts";
import type { Step } from "./steps.ts";

/** An explorer whose service responds with these statuses, in turn. */
function explorerWith(...statuses: number[]): Explorer {
  const transitions: Transition[] = [];
  const takeOnce = async () => {
    const status = statuses.shift();
    const sent = { response: { status } };
    transitions.push({ sent, outcome: status === 201 ? "books" : "refused" } as Transition);
    return transitions.at(-1);
  };
  return Object.assign(Object.create(Explorer.prototype), { transitions, takeOnce });
}

test.for([
  [[503, 201], "books"],
  [[429, 201], "books"],
  [[500, 500, 201], "refused"],
  [[409, 201], "refused"],
] as const)("a step that gets %j in turn %s", async ([statuses, outcome]) => {
  const explorer = explorerWith(...statuses);

  await explorer.take({ next: new Map() } as State, { name: "pay" } as Step);

  expect(explorer.transitions.map((one) => one.outcome)).toEqual([outcome]);
});
