/** Classifies what the clients saw in a failed trial of an action without an idempotency key. */

import type { History, Recorded } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";
import { ACCEPTED, winnersOf } from "../../../model/run/related.ts";
import { hasSucceeded, wasRefused } from "../../../model/run/responses.ts";
import type { ReportedAction, Symptom } from "../../../report/reported-action.ts";
import { actionKindIn } from "../../../report/reported-action.ts";
import { type RelatedEntry, relatedEntriesOf } from "../../judge/ledger/related-entries.ts";

export function actionOf(history: History, violation: Violation): ReportedAction | undefined {
  const kind = actionKindIn(history);
  if (kind === undefined) return undefined;
  const entry = violation.rule === undefined ? entryOf(history, violation) : undefined;
  return entry === undefined ? { kind } : { kind, symptom: symptomOf(history, entry) };
}

export function entryOf(history: History, { attempts: [id] }: Pick<Violation, "attempts">): RelatedEntry | undefined {
  return relatedEntriesOf(history).find(({ use }) => use.attempts.some(({ attempt }) => attempt.id === id));
}

export function symptomOf(history: History, entry: RelatedEntry): Symptom {
  const { group, trial, tallies, harms, use } = entry;
  if (tallies.some(({ site, least }) => site === ACCEPTED && least > 1)) return "too-many-winners";
  if (harms[0] === "twice") {
    if (group.kind !== "scheduled" && !trial.fault && hasOnlyRefusalsBeside(history, use.attempts))
      return "refusal-took-effect";
    return group.kind === "race" ? "wrong-end" : "repeated";
  }
  if (trial.fault === undefined) return group.kind === "scheduled" ? "unfinished" : "wrong-end";
  if (group.kind === "scheduled") return "unfinished";
  if (winnersOf(trial).length === 0) return "given-up";
  return isDoneTooEarly(history, use.attempts) ? "done-too-early" : "unfinished";
}

/**
 * Whether an amount was duplicated: a balance moved too far, a charge was repeated, or there are extra rows with a
 * number.
 */
export function movedAmountTwice({ group: { measures }, tallies }: RelatedEntry): boolean {
  const hasNumbers = (place: string): boolean =>
    Object.values(measures).some((one) => one.place === place && one.traits.includes("by-row"));
  return tallies
    .flatMap(({ site, isProof, least }) => (isProof && least > 1 ? (measures[site] ?? []) : []))
    .some(
      ({ kind, place, traits }) =>
        kind === "step" || traits.includes("money") || (kind === "count" && hasNumbers(place)),
    );
}

function hasOnlyRefusalsBeside(history: History, attempts: readonly Recorded[]): boolean {
  const others = attempts.filter((one) => !wasRefused(history, one));
  return others.length < attempts.length && others.length <= 1 && others.every((one) => hasSucceeded(history, one));
}

/**
 * Whether a duplicate was told "done" before the first request failed. Clients retry until they get "done", so the lack
 * of a retry proves that response.
 */
function isDoneTooEarly(history: History, [first, duplicate, ...retries]: readonly Recorded[]): boolean {
  if (first === undefined || duplicate === undefined || retries.length > 0) return false;
  return !hasSucceeded(history, first) && duplicate.completedAt < first.completedAt;
}
