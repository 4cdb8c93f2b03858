/**
 * Lists the kinds of trials ("phases") for each column of the scorecard, in running order. A trial repeats one recorded
 * request, races it, or injects a fault. It has no assertions, because the judge compares its result with baselines.
 *
 * Take the cell `errors` of `POST /orders`, which inserts an order, calls a provider, and commits.
 *
 * 1. `size` counts the trials from the steps of the baseline, so the list is known before it begins.
 * 2. errors/candidates.ts makes a plan for each of these steps, such as "the call fails".
 * 3. errors/step-errors.ts passes each plan to `run.try`, and `play/` executes it.
 * 4. The cell gets its tick when no candidate is open. schedule/ decides which cell goes next.
 *
 * To add a kind of trial, write a `Phase`, and list it in the phases.ts of its column.
 */

import type { SituationId } from "../../../model/run/scorecard.ts";
import { AT_ONCE } from "./at-once/phases.ts";
import { CRASH } from "./crash/phases.ts";
import { ERRORS } from "./errors/phases.ts";
import { EXPIRY } from "./expiry/phases.ts";
import { forJobsToo } from "./job-phases.ts";
import { LEASE } from "./lease/phases.ts";
import type { CellList, ListedPhase } from "./listed-phase.ts";
import { PAYLOAD } from "./payload/phases.ts";
import { RACES } from "./races/phases.ts";
import { RETRY } from "./retry/phases.ts";
import { USER } from "./user/phases.ts";

/**
 * The scorecard's columns with their priority. Concurrent duplicates and races rank highest, because they have found
 * most failures in real products. Trials that inject errors run before those that kill the service. Their results show
 * which kills would add nothing, and which timestamps must not be backdated to simulate a wait.
 */
export const CELLS: Readonly<Record<SituationId, CellList>> = {
  retry: { worth: 3, phases: RETRY },
  "at-once": { worth: 6, phases: AT_ONCE },
  user: { worth: 1, phases: USER },
  payload: { worth: 1, phases: PAYLOAD },
  races: { worth: 8, follows: ["held duplicates", "bursts"], phases: RACES },
  errors: { worth: 3, follows: ["held duplicates", "bursts"], phases: ERRORS },
  expiry: { worth: 0.5, follows: ["errors", "retries at once after an error"], phases: EXPIRY },
  lease: { worth: 1, follows: ["held duplicates", "bursts", "errors"], phases: LEASE },
  crash: { worth: 2, follows: ["errors"], phases: CRASH },
};

/** All kinds of trials ("phases") in one list, grouped by their column of the scorecard. */
export const PHASES: readonly ListedPhase[] = Object.entries(CELLS).flatMap(([situation, { phases }]) =>
  phases.map((one) => forJobsToo({ ...one, situation: situation as SituationId })),
);
