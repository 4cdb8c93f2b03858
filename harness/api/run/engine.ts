/** Chooses the engine, for the commands that may get either kind of tests. */

import type { Judgement } from "../../model/judging/judgement.ts";
import { isOfScenarios, type TestChoice } from "../../model/run/test-choice.ts";
import type { Target } from "../../model/target/target.ts";
import { type JourneyOptions, runJourneyEngine } from "./journey-engine.ts";
import { type OperationOptions, runOperationEngine } from "./operation-engine.ts";

/**
 * Runs and judges the tests. Throws a `Failure` if the run could not start, or if a restart emptied the tables. Other
 * problems are reported in the judgement.
 */
export function run(target: Target, tests: TestChoice, options: OperationOptions & JourneyOptions): Promise<Judgement> {
  return isOfScenarios(tests) ? runOperationEngine(target, tests, options) : runJourneyEngine(target, tests, options);
}
