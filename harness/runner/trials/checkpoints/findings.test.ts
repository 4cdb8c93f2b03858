import { expect, test } from "vitest";
import { trialOf } from "../../../plan/trials/trial-steps.ts";
import { Findings } from "./findings.ts";

test.each([
  [10, 3, true],
  [3, 0, false],
  [4, 9, false],
])("%i trials miss a job and %i reach it: untested is %s", (missed, reached, isUntested) => {
  const at = { kind: "write", place: "orders", isLate: true } as const;
  const plan = trialOf("interleaving", [{ do: "overtake", members: ["A"], at }]);
  const findings = new Findings();
  for (let tried = 0; tried < missed + reached; tried += 1) findings.noteTry(plan, tried < reached);
  expect(findings.hasMissedJob).toBe(isUntested);
});
