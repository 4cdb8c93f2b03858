import { expect, test } from "vitest";
import { PHASES } from "../../journeys/trials/columns/list.ts";
import { isPhaseChosen } from "../../journeys/trials/schedule/chosen-phases.ts";
import { KEY_SITUATIONS } from "../../model/run/key-checks.ts";
import { loadScenarios } from "../scenarios.ts";
import { chosenTests } from "./chosen-tests.ts";

async function idsOf(choice: object): Promise<readonly string[]> {
  const { journeys, scenarios } = await chosenTests(choice);
  return [...(journeys ? ["journey"] : []), ...scenarios.map(({ id }) => id)];
}

const titlesOf = (choice: object) =>
  PHASES.filter((one) => one.scenarios && isPhaseChosen(one, { ...choice, headings: [] })).map(({ title }) => title);

test("each id that selects something on a journey is that of a scenario", async () => {
  const ids = [...PHASES.flatMap(({ scenarios = [] }) => scenarios), ...Object.keys(KEY_SITUATIONS)];
  expect((await loadScenarios()).map(({ id }) => id)).toEqual(expect.arrayContaining(ids));
});

test("a journey runs for an id that selects one of its trials or checks, and for no other", async () => {
  expect(await idsOf({ only: ["retry-after-answer"] })).toEqual(["journey", "retry-after-answer"]);
  expect(await idsOf({ only: ["missing-key"] })).toContain("journey");
  expect(await idsOf({ only: ["skewed-clock"] })).toEqual(["skewed-clock"]);
  expect(await idsOf({ only: ["journey"] })).toEqual(["journey"]);
  expect(await idsOf({ except: ["journey"] })).not.toContain("journey");
});

test("--only selects a kind of trial by any of its ids, and --except leaves it out only by the first", () => {
  expect(titlesOf({ only: ["work-killed"] })).toEqual(["kills"]);
  expect(titlesOf({ only: ["journey"] })).toEqual(titlesOf({ except: ["work-killed"] }));
  expect(titlesOf({ except: ["holder-killed"] })).toEqual(titlesOf({}).filter((title) => title !== "kills"));
});
