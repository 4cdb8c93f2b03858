import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { PROJECT } from "../testing/command.ts";
import { guideNames, readGuide, shownIn, wordsOf } from "./guide.ts";

/** A guide teaches one task. Further rules belong in docs/reference. */
const WORDS_MAX = 600;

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
