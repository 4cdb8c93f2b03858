import { expect, test } from "vitest";
import { phasesUpTo, TIERS } from "./phases.ts";
import { gapInWords, unfinishedCells } from "./untested-phases.ts";

const titlesUpTo = (tier: number) => phasesUpTo(tier).map(({ title }) => title);

test("a route that the run did not finish says what no failure in, and what it lacks", () => {
  expect(gapInWords(new Set())).toBe("the run ended before its first trial");
  expect(gapInWords(new Set(titlesUpTo(1)))).toBe(
    "no failure in all repeats and duplicates, all races between requests. Not tested: errors, kills",
  );
  expect(gapInWords(new Set(["repeats", "bursts"]))).toBe(
    "no failure in repeats, bursts. Not tested: the other repeats and duplicates, races between requests, errors, kills",
  );
  expect(gapInWords(new Set(titlesUpTo(TIERS.length - 1)))).toBeUndefined();
});

test("a cell is undecided until it has had all of its phases, and says how far it got", () => {
  const openAfter = (titles: readonly string[]) =>
    Object.fromEntries(unfinishedCells(new Set(titles)).map((one) => [one.situation, `${one.kind}: ${one.reason}`]));
  expect(openAfter(["held duplicates"])).toMatchObject({
    "at-once": "undecided: the run ended after 1 of 2 kinds of trials",
    crash: "undecided: the run ended before it finished these trials",
  });
  expect(openAfter(["held duplicates", "bursts"])).not.toHaveProperty("at-once");
  expect(openAfter(titlesUpTo(TIERS.length - 1))).toEqual({});
});
