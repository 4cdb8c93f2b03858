/** The repair for an operation that left only some of its writes. */
import { name } from "../../../judge/evidence/responses.ts";
import { otherWritesOf } from "../../../judge/ledger/words.ts";
import { hasUnknownOutcome } from "../attempts.ts";
import { effectsFact } from "../executions.ts";
import type { Repair } from "../repair.ts";
import { failedAndSkipped } from "./interruptions.ts";

export const commitWritesTogether: Repair = {
  id: "commit-writes-together",
  title: "commit all writes of the operation in one transaction",
  code: "begin; complete the key; insert the effect; write every other table; commit",
  text: "A retry skips the work once the key is completed. So a write that comes after that commit is lost if it fails.",
  requires: "a request got a 5xx or no response, its retry got a success, and the effect lacks one of its writes",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { invariant, violation, first, successes, effects, history } = incident;
    const [retry] = successes;
    if (violation.harm !== "lost" || retry === undefined || !hasUnknownOutcome(first)) return null;
    const isMainLost = invariant !== "totals-count-once";
    // Any of the writes can be the one that Idemproof takes for the main one.
    const others = otherWritesOf(history.footprints?.tallies.get(first.attempt.reference) ?? []);
    if (isMainLost ? others.length === 0 || failedAndSkipped(incident) === null : effects?.length !== 1) return null;
    const facts = [`${name(first)} failed, and its retry ${name(retry)} reported success.`];
    return {
      facts: [...facts, ...(isMainLost ? [] : [effectsFact(incident)]), `${violation.message}.`],
      attempts: [first, retry],
    };
  },
};
