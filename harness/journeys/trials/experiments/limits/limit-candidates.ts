/**
 * Reports the results of the search for limits to the scorecard's column `races`: which stored numbers, such as a
 * stock, never caused a refusal, and which ones could not be tested.
 */

import { impossible } from "../../../../model/run/candidates.ts";
import type { CandidateLog, CandidateName } from "../../../play/candidate-log.ts";
import type { Found } from "./limit-probe.ts";

const NEVER_REFUSED = impossible(
  "never-refused",
  "the request still worked with this number near the end of its column, or with over 1,000 more rows",
);

const NEVER_CHECKED = impossible(
  "never-checked",
  "before its last commit, no statement of one request selects this number as the other one moves it",
);

/**
 * Records the result for each number that the requests change, such as a stock. `counters` has the ids of the numbers
 * that the search covered, and `unchecked` has the ids of those that it skipped. Numbers that the requests only read,
 * such as a quota, get no entry, because there are too many of them.
 */
export function accountFor(
  log: CandidateLog,
  { id: whose, partner }: Omit<CandidateName, "situation">,
  { free, open, unchecked = [] }: Pick<Found, "free" | "open"> & { readonly unchecked?: readonly string[] },
  counters: readonly string[],
): void {
  const nameOf = (counter: string): CandidateName => ({
    situation: "races",
    id: `a limit on the ${counter} for ${whose}`,
    partner,
  });
  for (const id of free) if (counters.includes(id)) log.settle(nameOf(id), NEVER_REFUSED);
  for (const id of unchecked) log.settle(nameOf(id), NEVER_CHECKED);
  for (const id of open)
    log.leaveOpen(
      nameOf(id),
      `the ${id} could not be changed to find its limit. Let the test come close to that limit`,
    );
}
