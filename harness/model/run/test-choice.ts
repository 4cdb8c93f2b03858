/** What one run tests. Each engine has its own kind of choice. */
import { JOURNEY_INVARIANT } from "./invariant.ts";
import type { RouteChoice } from "./route-choice.ts";
import type { Scenario } from "./scenario.ts";

/** The scenarios of operations, or the routes and trials of journeys. */
export type TestChoice = readonly Scenario[] | RouteChoice;

/** What a history and a report say about a scenario. */
export type Heading = Pick<Scenario, "id" | "title" | "requirement" | "exercises" | "batch">;

/** The history has the trials of all journeys under this heading. `--only` and `--except` take its id too. */
export const JOURNEY: Heading = {
  id: "journey",
  title: "Journey",
  requirement: "Each recorded request that writes ends as a clean sequence does: after a repeat, a race, and a fault",
  exercises: [JOURNEY_INVARIANT.id],
};

export function isOfScenarios(tests: TestChoice): tests is readonly Scenario[] {
  return Array.isArray(tests);
}
