/** Repairs that ask for exactly what the violation found missing. The violation is their only fact. */
import type { Incident } from "../incident.ts";
import { isOfJob } from "../ingredients.ts";
import { possibleExecutions } from "../proof.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted, repeatedWriteOf } from "../statements.ts";

export const countOnce: Repair = {
  id: "count-once",
  title: "make every write of the operation only once for each key",
  code: "write only in the transaction that completes the key for the first time",
  text: "A duplicate must skip every write of the operation, not only the main one. Move this write into the transaction that completes the key. That includes a concurrent duplicate: decide by a unique key, or read the state after you get a lock.",
  requires: "without a fault, a total differs after retries from that of one request",
  recipe: { without: ["fault"] },
  evidence(incident) {
    const { violation, attempts, faults } = incident;
    if (violation.harm !== "twice" || attempts.length < 2 || faults.length > 0) return null;
    // A job that runs twice repeats its writes without any retry.
    if (incident.recipe === null && isOfJob(incident)) return null;
    const write = repeatedWriteOf(incident);
    const fact = write === undefined ? `${violation.message}.` : `A duplicate ran ${quoted(write)} again.`;
    return { facts: [fact], attempts: possibleExecutions(incident) };
  },
};

export const parkPoisonMessages: Repair = {
  id: "park-poison-messages",
  title: "move a message aside when it fails again and again",
  code: "x-dead-letter-exchange, x-delivery-limit: 5",
  text: "The messages behind it must still be processed.",
  requires: "a valid message was never acknowledged while a failing one was redelivered",
  evidence: stated,
};

export const keepThePromise: Repair = {
  id: "keep-the-promise",
  title: "respond as the contract promises, or change the contract",
  code: "the response or the header that the line “expected” names",
  text: "Clients rely on it. Check a key before any work, mark exactly the stored responses as replays, and tell a waiting client a time within the lease.",
  requires:
    "the response to a missing or malformed key, the mark of a replay, or `Retry-After` differs from the contract",
  evidence: (incident) => ((incident.effects?.length ?? 0) > 1 ? null : stated(incident)),
};

function stated({ violation, witnesses, last }: Incident): Evidence {
  return { facts: [`${violation.message}.`], attempts: [...witnesses.slice(0, 1), last] };
}
