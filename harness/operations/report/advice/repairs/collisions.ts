/** The repairs for a duplicate that loses a race, and gets an error for that. */
import { isConflict, isRejected, isServerError, name } from "../../../../model/run/responses.ts";
import { hasUnknownOutcome, isSameRequest, overlap, statusOf } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import { committedByLoser, uniqueViolationOf } from "../key-steps.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted } from "../statements.ts";

export const handleDuplicateCollision: Repair = {
  id: "handle-duplicate-collision",
  title: "give the duplicate that loses a race the first response, or tell it to wait",
  code: "the request that loses the race gets 409, or the first response",
  text: "Look for the error in the service’s log. Check how the losing request handles a unique violation or a lock conflict.",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  evidence(incident) {
    if (hasFailure(incident)) return null;
    const met = metUniqueViolation(incident);
    if (met === null) return failedOnlyTogether(incident);
    const text =
      "The unique constraint tells this request that a duplicate was faster. Catch that error, roll back, and read the key again. Send the stored response, or 409 if there is none yet.";
    return met.committed === undefined ? { facts: met.facts, attempts: met.attempts, text } : null;
  },
};

export const claimBeforeWriting: Repair = {
  id: "claim-before-writing",
  title: "claim the key before any other write commits",
  code: "insert into idempotency_keys … on conflict do nothing",
  text: "Insert the key first, in one transaction with the other writes. Only the request that inserted it does the work. The other one sends the stored response, or 409. If you only catch the error, the write of the losing request stays.",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  evidence(incident) {
    const met = hasFailure(incident) ? null : metUniqueViolation(incident);
    if (met?.committed === undefined) return null;
    const fact = `Before that, it had committed ${quoted(met.committed)}. No rollback takes that back.`;
    return { facts: [...met.facts, fact], attempts: met.attempts };
  },
};

function hasFailure({ history, attempts }: Incident): boolean {
  return history.faults.length > 0 || attempts.some(({ attempt }) => attempt.condition === "fails");
}

function metUniqueViolation(incident: Incident): (Evidence & { readonly committed: string | undefined }) | null {
  const { history, witnesses, successes } = incident;
  for (const loser of witnesses.filter((one) => isServerError(one) || isRejected(history, one))) {
    const winner = successes.find((one) => overlap(one, loser) && isSameRequest(one, loser));
    const write = winner && uniqueViolationOf(incident, loser);
    // Skips rejections caused by a unique value other than the key, because they come from a business rule.
    if (winner === undefined || write === undefined || !(write.hasKey || isServerError(loser))) continue;
    return {
      facts: [
        `${name(loser)} and ${name(winner)} had one key and were in flight together.`,
        `${name(loser)} met a unique violation in ${quoted(write.text)}.`,
      ],
      attempts: [winner, loser],
      committed: committedByLoser(incident, loser),
    };
  }
  return null;
}

function failedOnlyTogether({ history, witnesses, attempts, controls }: Incident): Evidence | null {
  const failed = witnesses.find((one) => statusOf(one) === 500 && attempts.includes(one));
  if (failed === undefined) return null;
  const winner = attempts.find(
    (one) =>
      overlap(one, failed) && statusOf(one) !== null && !hasUnknownOutcome(one) && !isConflict(history.contract, one),
  );
  if (winner === undefined || controls.failsAlone()) return null;
  return {
    facts: [
      `${name(failed)} and ${name(winner)} had one key and were in flight together.`,
      "No request with such a key got an unexplained server error without a concurrent duplicate.",
    ],
    attempts: [winner, failed],
  };
}
