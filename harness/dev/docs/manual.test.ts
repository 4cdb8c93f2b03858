import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { SITUATION_IDS } from "../../model/run/scorecard.ts";
import { PROJECT } from "../testing/command.ts";
import { pageNames, readPage, SCORECARD, shownIn, stepsOf } from "./manual.ts";

const MANUAL_WORDS_MAX = 30_000;
const STARTING_WORDS_MAX = 3_800;
const GUIDE_WORDS_MAX = 600;

const pages = pageNames().map(readPage);

/** Counts each word with a letter or a digit, also in code and tables. */
function wordsIn(...texts: readonly string[]): number {
  return texts.flatMap((text) => text.split(/\s+/)).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

test(`the README and the manual have at most ${MANUAL_WORDS_MAX} words`, () => {
  const files = readdirSync(join(PROJECT, "docs"), { recursive: true, encoding: "utf8" }).map((name) => `docs/${name}`);
  const paths = ["README.md", ...files.filter((name) => name.endsWith(".md"))];
  const texts = paths.map((path) => readFileSync(join(PROJECT, path), "utf8"));
  expect(wordsIn(...texts)).toBeLessThanOrEqual(MANUAL_WORDS_MAX);
});

test(`the starting pages have at most ${STARTING_WORDS_MAX} words`, () => {
  const texts = pages.filter(({ name }) => name.startsWith("start/")).map(({ markdown }) => markdown);
  expect(wordsIn(...texts)).toBeLessThanOrEqual(STARTING_WORDS_MAX);
});

test.each(pages.filter(({ name }) => name.startsWith("guides/")))("$name is short", ({ markdown }) => {
  expect(wordsIn(markdown)).toBeLessThanOrEqual(GUIDE_WORDS_MAX);
});

test("only one page has a section on limits", () => {
  const names = pages.filter(({ markdown }) => /^#+ Limits$/m.test(markdown)).map(({ name }) => name);
  expect(names).toEqual(["reference/limits"]);
});

test("the page on the scorecard shows a bug and its output for each column", () => {
  const page = readPage(SCORECARD);
  const bugs = shownIn(page).flatMap(({ step }) => /^BUG=(\S+)/.exec(stepsOf(page)[step]?.text ?? "")?.[1] ?? []);
  expect(bugs, `add a bug to targets/examples/rides, and its section to ${page.path}`).toEqual(SITUATION_IDS);
});

describe.each(pages)("the page $name", (page) => {
  test("begins with a command and its output", () => {
    expect(page.markdown).toMatch(/^(<!--.*-->\n\n)?# .*\n\n(```sh\n[^`]*```\n\n)?```bash\n[^`]*```\n\n```text\n/);
  });

  test("shows only the output of commands that a test runs", () => {
    expect(shownIn(page).filter(({ step, text }) => step === -1 || text.trim() === "")).toEqual([]);
  });
});

const parts = pages.flatMap(({ name, blocks }) =>
  blocks.flatMap((block) => (block.takenFrom ? { name, ...block } : [])),
);

test.each(parts)("the page $name shows a true part of $takenFrom", ({ takenFrom = "", language, text }) => {
  const file = readFileSync(join(PROJECT, takenFrom), "utf8");
  if (language === "yaml") expect(parse(file, { merge: true })).toMatchObject(parse(text));
  else expect(file.replace(/^ +/gm, "")).toContain(text.replace(/^ +/gm, ""));
});
