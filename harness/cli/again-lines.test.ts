import { expect, test } from "vitest";
import type { Outcome } from "./again-journeys.ts";
import { againText } from "./again-lines.ts";

const QUESTION = { text: "Is it a log?", answers: [{ when: "if so", line: "tables.ignore: [views]" }] };
const outcomes = (["fixed", "still-fails"] as const).flatMap((state) =>
  Array.from({ length: 60 }, (_, index): Outcome => ({ state, lines: [`${state} ${index}`, "its trial"] })),
);

function printed(isWhole: boolean): string {
  const text = againText(isWhole);
  return outcomes.map((one) => text.outcome(one)).join("") + text.end(outcomes, [QUESTION]);
}

test("again prints at most 100 lines, prefers what still fails, and ends with its questions", () => {
  expect(printed(false).split("\n").length).toBeLessThanOrEqual(100);
  expect(printed(false)).toMatch(/still-fails 29\n… and 65 more.*\nquestion: Is it a log\?\n {2}if so: .*\n.*FAIL/);
  expect(printed(true).match(/its trial/g)).toHaveLength(120);
});
