import { expect, test } from "vitest";
import type { Step } from "../../model/run/scenario.ts";
import { dividedRecipe } from "./debug-recipe.ts";

const A = { operation: "a", endpoint: "order", caller: "alice" };
const SEND: Step = { do: "send", attempts: [A] };
const fault = { fault: "throw", at: { operation: "a", phase: "committed", pass: 1 } } as const;

test("a recipe without a fault is left to the user as a whole", () => {
  const steps: Step[] = [SEND, { do: "wait", ms: 500 }, { do: "burst", attempts: [A, A], barrier: "none" }];
  expect(dividedRecipe(steps)).toEqual({ played: [], manual: [[A], { waitMs: 500 }, [A, A]] });
});

test("a recipe is played up to its last fault", () => {
  const during: Step = { do: "during", fault, steps: [SEND] };
  expect(dividedRecipe([SEND, during, SEND])).toEqual({ played: [SEND, during], manual: [[A]] });
});

test("a client that retries under a fault sends only its first try", () => {
  const { played, manual } = dividedRecipe([{ do: "during", fault, steps: [{ do: "persist", attempts: [A] }] }]);
  expect(played).toEqual([{ do: "during", fault, steps: [SEND] }]);
  expect(manual).toEqual([[A]]);
});
