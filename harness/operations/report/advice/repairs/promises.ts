import { fits } from "../experiment.ts";
import type { Incident } from "../incident.ts";
import { isOfJob } from "../ingredients.ts";
import { possibleExecutions, provingAttempts } from "../proof.ts";
import type { Evidence, Repair } from "../repair.ts";
import { headOf, quoted, repeatedWriteOf } from "../statements.ts";
import { talliesOf } from "../tallies.ts";
import { writtenTooEarly } from "../transactions.ts";
import { ownGuardOf, siteOutside } from "./stores.ts";

export const countOnce: Repair = {
  id: "count-once",
  title: "make every write of the operation only once for each key",
  code: "if (isFirstExecution) { …every write… }   // not for a replay, and not before the claim",
  text: "A duplicate must skip every write of the operation, not only the main one. Move this write into the transaction that completes the key. That includes a concurrent duplicate: decide by a unique key, or read the state after you get a lock.",
  evidence(incident) {
    const found = repeatedOrLeft(incident);
    const site = siteOutside(incident);
    if (found === null || site === undefined) return found;
    return { ...found, text: `A duplicate must skip every write of the operation. ${ownGuardOf(incident, site)}` };
  },
};

function repeatedOrLeft(incident: Incident): Evidence | null {
  const { violation, attempts, faults, recipe } = incident;
  if (violation.harm === "lost" || attempts.length < 2) return null;
  const early = writtenTooEarly(incident);
  if (early !== undefined) {
    const fact = `A request commits ${quoted(headOf(early))} separately, before its effect. It stays if the effect does not follow.`;
    return { facts: [fact], attempts: provingAttempts(incident) };
  }
  if (faults.length === 0 && hasOnlySideWrite(incident))
    return { facts: [`${violation.message}.`], attempts: provingAttempts(incident) };
  if (violation.harm !== "twice" || faults.length > 0 || (recipe && !fits(recipe, { without: ["fault"] }))) return null;
  // Skips background jobs unless the failure was minimised, because a job can run twice without any retry.
  if (recipe === null && isOfJob(incident)) return null;
  const write = isOfJob(incident) ? undefined : repeatedWriteOf(incident);
  const fact = write === undefined ? `${violation.message}.` : `A duplicate ran ${quoted(write)} again.`;
  return { facts: [fact], attempts: possibleExecutions(incident) };
}

/** Whether a request that was refused for its used key left a secondary write, but not the main one. */
function hasOnlySideWrite({ violation, history, last, successes }: Incident): boolean {
  const main = talliesOf(history, last).find(({ isMain }) => isMain);
  return violation.kind === "effect-of-refused-request" && successes.length > 0 && main?.least === 0;
}

export const parkPoisonMessages: Repair = {
  id: "park-poison-messages",
  title: "move a message aside when it fails again and again",
  code: "x-dead-letter-exchange, x-delivery-limit: 5",
  text: "The messages behind it must still be processed.",
  evidence: stated,
};

export const keepThePromise: Repair = {
  id: "keep-the-promise",
  title: "respond as the contract promises, or change the contract",
  code: "the response or the header that the line “expected” names",
  text: "Clients rely on it. Check a key before any work, mark exactly the stored responses as replays, and tell a waiting client a time within the lease.",
  evidence: (incident) => ((incident.effects?.length ?? 0) > 1 ? null : stated(incident)),
};

function stated({ violation, witnesses, last }: Incident): Evidence {
  return { facts: [`${violation.message}.`], attempts: [...witnesses.slice(0, 1), last] };
}
