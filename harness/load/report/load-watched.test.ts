import { expect, test } from "vitest";
import { withFewQuestions } from "../../report/remarks/few-questions.ts";
import type { LoadReport } from "./load-report.ts";
import { doubtLines, joinedWarnings, type Warning } from "./load-watched.ts";

function about(name: string, harm: "twice" | "lost" = "lost"): Warning {
  return {
    name,
    harms: [harm],
    message: name,
    choices: [{ when: "if it is a log", line: `tables.ignore: [${name}]` }],
  };
}

test("one question has the harms that two windows found at a place", () => {
  const all = joinedWarnings([about("outbox"), about("outbox"), about("outbox", "twice")]);
  expect(withFewQuestions(all, undefined)).toMatchObject([{ name: "outbox", harms: ["twice", "lost"] }]);
});

test("the questions of a load have no numbers, because `accept` cannot answer them", () => {
  const report: Partial<LoadReport> = { weakEvidence: [about("outbox")], steps: [], thresholds: [] };
  expect(doubtLines(report as LoadReport)[0]).toBe("question: outbox");
});

test("joining the questions of two shards drops no place", () => {
  const shards = ["wallets.points", "wallets.level"].flatMap((name) =>
    withFewQuestions([about("wallets.balance"), about(name)], undefined),
  );
  expect(joinedWarnings(shards).map(({ name }) => name)).toEqual([
    "wallets.balance",
    "wallets.points",
    "wallets.level",
  ]);
});
