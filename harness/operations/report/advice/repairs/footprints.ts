/** The repair for an operation that left only some of its writes. */

import { otherWritesOf } from "../../../judge/ledger/words.ts";
import { hasUnknownOutcome } from "../attempts.ts";
import { effectsFact } from "../executions.ts";
import { fitsOneTransaction } from "../preconditions.ts";
import type { Repair } from "../repair.ts";
import { talliesOf } from "../tallies.ts";
import { failedAndSkipped, retryFact } from "./interruptions.ts";
import { areInOneDatabase, siteOutside, wrongSitesOf } from "./stores.ts";
import { enqueueWithCommit } from "./work.ts";

export const commitWritesTogether: Repair = {
  id: "commit-writes-together",
  title: "commit all writes of the operation in one transaction",
  code: "begin; complete the key; insert the effect; write every other table; commit",
  text: "The retry got a success, and did not make the missing write. Commit the key and all writes together, so that a failure leaves nothing. Report success only for a key whose work is complete.",
  needsKeyBesideEffect: true,
  recipe: { with: ["fault"] },
  precondition: fitsOneTransaction,
  evidence(incident) {
    const { invariant, violation, first, successes, effects, history } = incident;
    const [retry] = successes;
    if (violation.harm !== "lost" || retry === undefined || !hasUnknownOutcome(first)) return null;
    if (siteOutside(incident) !== undefined) return null;
    const attempts = [first, retry] as const;
    const [retried, missing] = [retryFact(attempts), `${violation.message}.`];
    // If a write after the response is missing, the real cause may be a job that was never enqueued.
    const lacksJob = talliesOf(history, first).some(({ isLate, most }) => isLate && most === 0);
    const rival = lacksJob && { rival: enqueueWithCommit };
    if (invariant === "totals-count-once")
      return effects?.length === 1 ? { facts: [retried, effectsFact(incident), missing], attempts, ...rival } : null;
    // Also handles a missing main write, because Idemproof may have chosen any of the writes as the main one.
    const others = otherWritesOf(talliesOf(history, first));
    const hasOthers = others.length > 0 && areInOneDatabase(incident, [...others, ...wrongSitesOf(incident)]);
    return hasOthers && failedAndSkipped(incident) ? { facts: [retried, missing], attempts, ...rival } : null;
  },
};
