import { expect, test } from "vitest";
import type { Heard } from "./heard.ts";
import type { NotedSent } from "./noted-texts.ts";
import { withTimedLines } from "./timed-lines.ts";

const STATEMENT = { kind: "read", reads: [], writes: [] } as const;
const STEP = { ...STATEMENT, type: "statement", connection: 1, transaction: 1, result: "", names: [] } as const;

/**
 * `story` lists events in time order. `a:3` reports source line 3, `a` is a step, and `a^` is a step that is held until
 * the end. Capital letters belong to replica 1.
 */
function linesOf(story: string): string {
  const [heard, sent]: [Heard[], NotedSent[]] = [[], []];
  for (const [at, word] of story.split(" ").entries()) {
    const [text, replica] = [word.charAt(0).toLowerCase(), Number(/[A-Z]/.test(word))];
    const source = (word.match(/\d+/g) ?? []).map((line) => ({ file: "app.js", line: Number(line) }));
    const note = { kind: "postgres", text, at, pid: 1, sender: `replica ${replica}`, frames: source } as const;
    const step = { ...STEP, text, replica, at, endedAt: null };
    if (word.includes(":")) sent.push({ ...STATEMENT, text, source, note, isTold: true });
    else heard.push(word.endsWith("^") ? { values: "", step: { ...step, at: 99 }, heldAt: at } : { values: "", step });
  }
  const steps = withTimedLines(heard, sent).map(({ step }) => step);
  return steps.map(({ source }) => source?.map(({ line }) => line).join(":") ?? "-").join(" ");
}

test.each([
  ["the time tells two lines with one text apart", "a:1 a b:2 b a:3 a", "1 2 3"],
  ["two replicas that race keep their own lines", "a:1 A:2 A a", "2 1"],
  ["a held statement keeps its line while an equal one overtakes it", "a:1 a^ a:2 a", "1 2"],
  ["two equal statements on their way are in doubt, and the next is not", "a:1 a:2 a a a:3 a", "- - 3"],
  ["in doubt, the lines in common stay", "a:1:7 a:1:8 a a", "1 1"],
  ["a step without a note takes no later one", "a a:1 a a", "- 1 -"],
  ["a note whose statement never arrived gives its line to no other", "a:1 a:2 a a:3 a", "- -"],
  ["a statement of a library does not take the line of an equal one", "a: a a:3 a", "- 3"],
])("%s", (_, story, lines) => {
  expect(linesOf(story)).toBe(lines);
});
