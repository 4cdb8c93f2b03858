import { expect, test } from "vitest";
import { phasesUpTo, TIERS } from "./phases.ts";
import { gapInWords } from "./untested-phases.ts";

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
