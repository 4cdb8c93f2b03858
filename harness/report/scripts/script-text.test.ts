import { expect, test } from "vitest";
import type { ReportedViolation } from "../report.ts";
import { scriptLines } from "../reporters/failures/advice-lines.ts";
import type { ScriptPlan } from "./runtime.ts";
import { scriptOf } from "./script-text.ts";

function commandOf(more: Partial<ScriptPlan>): string | undefined {
  const plan = { secrets: [], urls: 1, steps: [[0, 0]], ...more } as ScriptPlan;
  const script = scriptOf({ failure: "two orders", plan, checks: [] });
  return scriptLines({ id: "1", script } as ReportedViolation)[0]?.[1];
}

test("the printed command sends as many duplicates as the run did, because fewer may pass", () => {
  const burst = { steps: [Array<number>(50).fill(0)], rounds: 3, requestsMax: 150 };
  expect(commandOf({ burst })).toMatch(/\.mjs URL --burst$/);
  expect(commandOf({})).toMatch(/\.mjs URL$/);
});
