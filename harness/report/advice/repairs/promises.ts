/** Repairs that ask for exactly what the violation found missing. The violation is their only fact. */
import type { Incident } from "../incident.ts";
import { possibleExecutions } from "../proof.ts";
import type { Evidence, Repair } from "../repair.ts";

export const countOnce: Repair = {
  id: "count-once",
  title: "make every write of the operation only once for each key",
  code: "write only in the transaction that completes the key for the first time",
  text: "A duplicate must skip every write of the operation, not only the main one. That includes a concurrent duplicate: decide by a unique key, or read the state after you get a lock.",
  requires: "without a fault, a total differs after retries from that of one request",
  recipe: { without: ["fault"] },
  evidence: (incident) =>
    incident.violation.harm === "twice" && incident.attempts.length > 1 && incident.faults.length === 0
      ? { ...stated(incident), attempts: possibleExecutions(incident) }
      : null,
};

export const parkPoisonMessages: Repair = {
  id: "park-poison-messages",
  title: "move a message aside when it fails again and again",
  code: "x-dead-letter-exchange, x-delivery-limit: 5",
  text: "The messages behind it must still be processed.",
  requires: "a valid message was never acknowledged while a failing one was redelivered",
  evidence: stated,
};

export const markReplays: Repair = {
  id: "mark-replays",
  title: "mark every replay, and only replays",
  code: "the header in contract.replay.marker",
  text: "Add the header exactly when the response is a stored one.",
  requires: "one effect, and a replay without the marker or a first response with it",
  evidence: (incident) => (incident.effects?.length === 1 ? stated(incident) : null),
};

export const validateKeys: Repair = {
  id: "validate-keys",
  title: "refuse a missing or malformed key, as the contract says",
  code: "the response in contract.key.missing or contract.key.malformed",
  text: "Check the key, its length, and its characters before any work.",
  requires: "a missing or malformed key did not get the promised refusal",
  evidence: stated,
};

export const sendRetryAfter: Repair = {
  id: "send-retry-after",
  title: "tell a waiting client when to retry",
  code: "retry-after: 1",
  text: "Name a time after which the client can expect a final response, no longer than the lease.",
  requires: "a conflict had no Retry-After, or one that the contract does not allow",
  evidence: stated,
};

function stated({ violation, witnesses, last }: Incident): Evidence {
  return { facts: [`${violation.message}.`], attempts: [...witnesses.slice(0, 1), last] };
}
