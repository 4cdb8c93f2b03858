import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { knownIn } from "../../api/reports/report-file.ts";
import { withCommentsOf } from "../../core/json-comments.ts";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { knownFileOf } from "../known.ts";
import { knownFileText } from "../known-file.ts";

const ENTRY = { invariant: "at-most-one-effect", operation: "create", harm: "twice", scenarios: ["retry"], note: "#7" };
const NO_PARTS = { tried: {}, routes: {}, inconclusive: { scenarios: [], reasons: [] }, checked: "all" };
const STORED = readdirSync(FIXTURES, { recursive: true, encoding: "utf8" }).filter((one) => one.endsWith("known.json"));

const read = (text: string) => knownIn("known.json", text);
const rewritten = (text: string): string => withCommentsOf(text, knownFileText(knownFileOf([read(text)])));

test.each([
  ["only failures", { failures: [ENTRY] }],
  ["an entry for every operation", { failures: [{ invariant: "a", scenarios: ["b"] }] }],
  [
    "the parts of 2ce031bd",
    {
      failures: [ENTRY],
      inconclusive: { scenarios: ["crash"], reasons: ["a clean play got 403"] },
      checked: { invariants: [ENTRY.invariant], scenarios: ["retry"] },
    },
  ],
  ["a place of 4f3c183b", { failures: [{ ...ENTRY, operation: "POST /api/:id", place: "orders", cause: "repeat" }] }],
])("a file of format 1 with %s opens whole, and a rewrite loses nothing", (_, parts) => {
  const text = JSON.stringify({ format: 1, ...parts });
  expect(read(text)).toEqual({ format: 2, ...NO_PARTS, ...parts });
  expect(read(rewritten(text))).toEqual(read(text));
});

test.each(STORED)("%s opens whole, and a rewrite loses nothing", (name) => {
  const text = readFileSync(join(FIXTURES, name), "utf8");
  expect(read(text)).toEqual({ ...NO_PARTS, ...JSON.parse(text), format: 2 });
  expect(read(rewritten(text))).toEqual(read(text));
});

test("format 2 is written as its fixture has it", () => {
  const text = readFileSync(join(FIXTURES, "format-2", "known", "known.json"), "utf8");
  expect(rewritten(text)).toBe(text);
});

test.each(Object.keys(NO_PARTS))("format 2 needs its part %s", (part) => {
  expect(() => read(JSON.stringify({ format: 2, failures: [], ...NO_PARTS, [part]: undefined }))).toThrow(part);
});

test("a file that was typed by hand opens, and a rewrite keeps its comments", () => {
  const text = `{ "format": 1, "failures": [
    # ask Ann
    // see #12
    { invariant: 'a', "scenarios": ["b #2"], note: 'ticket #7' }, # until May
  ] }`;
  expect(read(text)).toMatchObject({ failures: [{ invariant: "a", scenarios: ["b #2"], note: "ticket #7" }] });
  expect(rewritten(text)).toMatch(/\/\/ ask Ann\s+\/\/ see #12\s+\/\/ until May\s+\{ "note"/);
  expect(read(rewritten(text))).toEqual(read(text));
});
