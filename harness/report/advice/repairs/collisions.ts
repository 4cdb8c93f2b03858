/** The repair for a duplicate that loses a race, and gets an error for that. */
import { isConflict, isRejected, isServerError, name } from "../../../judge/evidence/responses.ts";
import { hasUnknownOutcome, isSameRequest, overlap, statusOf } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import { uniqueViolationOf } from "../key-steps.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted } from "../statements.ts";

export const handleDuplicateCollision: Repair = {
  id: "handle-duplicate-collision",
  title: "give the duplicate that loses a race the first response, or tell it to wait",
  code: "the request that loses the race gets 409, or the first response",
  text: "Look for the error in the service’s log. Check how the losing request handles a unique violation or a lock conflict.",
  requires:
    "without a fault, a request met a unique violation and failed while its duplicate succeeded; or only requests with a concurrent duplicate got a 500, and one of the duplicates got a final response",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  evidence(incident) {
    const { history, attempts } = incident;
    if (history.faults.length > 0 || attempts.some(({ attempt }) => attempt.condition === "fails")) return null;
    return metUniqueViolation(incident) ?? failedOnlyTogether(incident);
  },
};

function metUniqueViolation(incident: Incident): Evidence | null {
  const { history, witnesses, successes } = incident;
  for (const loser of witnesses.filter((one) => isServerError(one) || isRejected(history, one))) {
    const winner = successes.find((one) => overlap(one, loser) && isSameRequest(one, loser));
    const write = winner && uniqueViolationOf(incident, loser);
    // A refusal for another unique value comes from a business rule.
    if (winner === undefined || write === undefined || !(write.hasKey || isServerError(loser))) continue;
    return {
      facts: [
        `${name(loser)} and ${name(winner)} had one key and were in flight together.`,
        `${name(loser)} met a unique violation in ${quoted(write.text)}.`,
      ],
      attempts: [winner, loser],
      text: "The unique constraint tells this request that a duplicate was faster. Catch that error, roll back, and read the key again. Send the stored response, or 409 if there is none yet.",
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
