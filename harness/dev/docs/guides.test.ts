import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { SITUATION_IDS } from "../../model/run/scorecard.ts";
import { PROJECT } from "../testing/command.ts";
import { guideNames, readGuide, SCORECARD, shownIn, stepsOf, wordsOf } from "./guide.ts";

/** A guide teaches one task. Further rules belong in docs/reference. */
const WORDS_MAX = 600;
/** A user needs only these pages: the README, the scorecard, and one guide for each of the three uses. */
const CORE_PAGES = [
  "README.md",
  "docs/start/scorecard.md",
  "docs/guides/ci.md",
  "docs/guides/libraries.md",
  "docs/guides/bench.md",
];
const CORE_WORDS_MAX = 6_000;

test(`the pages that a user needs have at most ${CORE_WORDS_MAX} words, including code and tables`, () => {
  const text = CORE_PAGES.map((path) => readFileSync(join(PROJECT, path), "utf8")).join("\n");
  expect(text.match(/\S+/g)?.length).toBeLessThanOrEqual(CORE_WORDS_MAX);
});

test("the page on the scorecard shows a bug and its output for each column", () => {
  const page = readGuide(SCORECARD);
  const bugs = shownIn(page).flatMap(({ step }) => /^BUG=(\S+)/.exec(stepsOf(page)[step]?.text ?? "")?.[1] ?? []);
  expect(bugs, `add a bug to targets/examples/rides, and its section to ${page.path}`).toEqual(SITUATION_IDS);
});

const guides = guideNames().map(readGuide);

describe.each(guides)("the guide $name", (guide) => {
  test(`has at most ${WORDS_MAX} words outside its code`, () => {
    expect(wordsOf(guide)).toBeLessThanOrEqual(WORDS_MAX);
  });

  test("shows output, and only of commands that a test runs", () => {
    expect(shownIn(guide)).not.toEqual([]);
    expect(shownIn(guide).filter(({ step, text }) => step === -1 || text.trim() === "")).toEqual([]);
  });
});

const parts = guides.flatMap(({ name, blocks }) =>
  blocks.flatMap((block) => (block.takenFrom ? { name, ...block } : [])),
);

test.each(parts)("the guide $name shows a true part of $takenFrom", ({ takenFrom = "", language, text }) => {
  const file = readFileSync(join(PROJECT, takenFrom), "utf8");
  if (language === "yaml") expect(parse(file, { merge: true })).toMatchObject(parse(text));
  else expect(file.replace(/^ +/gm, "")).toContain(text.replace(/^ +/gm, ""));
});
