import { expect, test } from "vitest";
import type { TracedStatement } from "../../model/run/trace.ts";
import { isSentAs, withLines } from "./with-lines.ts";

const STEP = {
  type: "statement",
  kind: "write",
  at: 0,
  endedAt: 0,
  connection: 1,
  transaction: 1,
  result: "",
} as const;

/** Each word of `replay` is a statement, its line, and the lines of its callers. */
function linesOf(trial: string, replay: string, isBurst = false): string {
  const steps = trial.split(" ").map((text): TracedStatement => ({ ...STEP, text, names: [], reads: [], writes: [] }));
  const sent = replay.split(" ").map((word) => {
    const [text = "", ...lines] = word.split(":");
    return { text, writes: [], source: lines.map((line) => ({ file: "app.js", line: Number(line) })) };
  });
  const trace = withLines({ steps, isCut: false, hasStatements: true, logs: [] }, sent, isBurst);
  return trace.steps.map(({ source }) => source?.map(({ line }) => line).join(":") ?? "-").join(" ");
}

test.each([
  ["the order tells two lines with one text apart", "a b a", "a:1 b:2 a:3", "1 2 3"],
  ["a step that the replay did not reach gets no line", "a b a", "a:1 b:2", "1 2 -"],
  ["in another order, a text from two lines gets none", "b a a", "a:1 a:3 b:2", "2 - -"],
  ["in another order, only the callers in common stay", "b a a", "a:1:7 a:1:8 b:2", "2 1 1"],
  ["a further line with the same text leaves both in doubt", "a", "a:1 a:3", "-"],
  ["a statement of a library does not take the line of an equal one", "a a", "a a:3", "- 3"],
])("%s", (_, trial, replay, lines) => {
  expect(linesOf(trial, replay)).toBe(lines);
});

test("the order of a burst proves nothing, and its replay may miss the race", () => {
  expect(linesOf("a a b b", "a:1 a:3 b:2", true)).toBe("- - 2 2");
});

test("a call matches its route with any id, and no other route", () => {
  const routes = ["POST /charges/{id}/capture", "POST /charges", "GET /charges/{id}/capture"];
  const sent = { text: "POST /charges/ch_1/capture", writes: [], source: [] };
  expect(routes.filter((route) => isSentAs(sent, route))).toEqual([routes[0]]);
});
