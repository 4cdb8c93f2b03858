/** Finds the attempts that executed a duplicated operation, from their responses and the effect counts. */
import { firstOfEach, grouped } from "../../../core/grouped.ts";
import type { Recorded } from "../../../model/run/history.ts";
import { endpointOf, hasResponse, isMarkedReplay } from "../../../model/run/responses.ts";
import { isDuring, triggerOfFault } from "../../../report/failures/active-faults.ts";
import { bodyOf, hasUnknownOutcome, isBefore, overlap, statusOf } from "./attempts.ts";
import { type Incident, inOrder } from "./incident.ts";
import { writesOf } from "./statements.ts";
import { talliesOf } from "./tallies.ts";

export type Pair = readonly [Recorded, Recorded];

/** Successes that are not marked as replays. */
export function freshSuccesses({ successes, history }: Incident): readonly Recorded[] {
  return successes.filter((one) => hasResponse(one) && isMarkedReplay(history.contract, one) !== true);
}

/** Matches words that can be ids: they contain a digit, or a capital letter after the start. */
const ID = /\d|.[A-Z]/;

/**
 * Returns the attempts whose responses prove separate executions: one for each distinct successful response. The list
 * is empty unless the responses differ only in ids and do not outnumber the effects. `{"duplicate":true}`, or a
 * timestamp in every response, does not prove an execution.
 */
export function executions(incident: Incident): readonly Recorded[] {
  if (incident.violation.kind === "several-results") return incident.witnesses;
  const found = firstOfEach(freshSuccesses(incident), bodyOf);
  const shapeOf = (one: Recorded): string => bodyOf(one).replace(/[\w-]+/g, (word) => (ID.test(word) ? "" : word));
  const byRequest = [...grouped(found, ({ attempt }) => attempt.fingerprint).values()];
  const isAlike = byRequest.every((same) => new Set(same.map(shapeOf)).size === 1);
  return isAlike && found.length > 1 && found.length <= (incident.effects?.length ?? 0) ? found : [];
}

/**
 * Whether the effect may be written after the response. A background worker could then duplicate it without any retry.
 */
export function mayFinishLater(incident: Incident): boolean {
  const { history, first, successes } = incident;
  const { pending, isCommitLate } = endpointOf(history, first);
  const writes = writesOf(incident);
  if (isCommitLate || writes.some(({ isEffect }) => isEffect)) return false;
  const main = talliesOf(history, first).find(({ isMain }) => isMain);
  if (main !== undefined && !history.effects.known) return main.isLate === true;
  return writes.length > 0 || pending !== undefined || successes.some((one) => statusOf(one) === 202);
}

/** The attempts that began before any success had arrived, and that can have taken effect. */
function firstWave(incident: Incident): readonly Recorded[] {
  const doneAt = incident.successes.reduce((at, one) => Math.min(at, one.completedAt), Infinity);
  const able = inOrder([...freshSuccesses(incident), ...incident.attempts.filter(hasUnknownOutcome)]);
  return able.filter(({ invokedAt }) => invokedAt < doneAt);
}

/**
 * Detects a retry that added an effect after a success, and returns both attempts. If all responses are equal, the
 * effect may come from a later retry than the returned one.
 */
export function repeatedAfterSuccess(incident: Incident): Pair | null {
  const wave = firstWave(incident);
  const [original] = wave;
  if (original === undefined || wave.length > 1 || hasUnknownOutcome(original)) return null;
  const [, named] = executions(incident);
  if (named !== undefined) return isBefore(original, named) ? [original, named] : null;
  const isDisturbed = incident.faults.some((one) => isDuring(one, original) && triggerOfFault(one) !== "store-loss");
  if (isDisturbed || incident.first !== original || mayFinishLater(incident)) return null;
  const later = freshSuccesses(incident).filter((one) => isBefore(original, one));
  const retry = later.find((one) => incident.faults.every(({ from }) => from <= one.invokedAt));
  return retry === undefined ? null : [original, retry];
}

/** Returns two successful attempts that overlapped in time, if a race explains the duplicate effects. */
export function raced(incident: Incident): Pair | null {
  const named = executions(incident);
  const wave = firstWave(incident).filter((one) => !hasUnknownOutcome(one));
  const [first, ...others] = named.length > 0 ? named : wave;
  if (first === undefined) return null;
  if (named.length === 0 && (mayFinishLater(incident) || wave.length < (incident.effects?.length ?? 0))) return null;
  const second = others.find((one) => overlap(first, one));
  return second === undefined ? null : [first, second];
}

/**
 * Detects a duplicate after a failure. Returns the attempt with the unknown outcome, and the only retry that can have
 * caused the second effect.
 */
export function repeatedAfterFailure(incident: Incident): Pair | null {
  const wave = firstWave(incident);
  const failed = wave.find(hasUnknownOutcome);
  const [retry, ...rivals] = wave.filter((one) => !hasUnknownOutcome(one));
  if (failed === undefined || retry === undefined || !isBefore(failed, retry)) return null;
  const isAccountedFor = executions(incident).length === incident.effects?.length;
  return rivals.length > 0 || isAccountedFor ? null : [failed, retry];
}

export function effectsFact({ effects, violation }: Incident): string {
  if (violation.kind === "several-results") return `The responses name different results: ${violation.actual}.`;
  if (effects === null) return `${violation.message}.`;
  const count = effects.length;
  return `The operation has ${count === 1 ? "1 effect" : `${count || "no"} effects`}.`;
}
