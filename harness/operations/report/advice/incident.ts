/** A violation, with everything that the history recorded about its key. It is the only input for choosing a repair. */

import { grouped } from "../../../core/grouped.ts";
import { mainWritesOf } from "../../../model/run/calls-of.ts";
import type { Effect } from "../../../model/run/event.ts";
import type { FaultWindow, History, Recorded } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import type { Recipe } from "../../../model/run/recipe.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { faultsAround } from "../../../report/failures/active-faults.ts";
import { findingOf } from "../../judge/ledger/call-findings.ts";
import { shownEffects } from "../failures/shown-effects.ts";
import type { Controls } from "./controls.ts";

export interface Incident {
  readonly invariant: string;
  readonly violation: Violation;
  readonly history: History;
  readonly controls: Controls;
  /** Set if the violation was minimised. `history` is then a trial of this recipe. */
  readonly recipe: Recipe | null;
  /** The attempts that the violation names. All lists of attempts are in order of invocation. */
  readonly witnesses: readonly Recorded[];
  /** The last attempt in `witnesses`. */
  readonly last: Recorded;
  /** Every attempt with the same key as `last`. */
  readonly attempts: readonly Recorded[];
  readonly first: Recorded;
  readonly successes: readonly Recorded[];
  /** Injected faults that can have reached these attempts. */
  readonly faults: readonly FaultWindow[];
  /** The effects of the attempts in `witnesses`, or null if they are unknown. */
  readonly effects: readonly Effect[] | null;
  /** The service's charge calls to the payment provider. */
  readonly calls: readonly OutboundCall[];
}

/** Builds the incident for a violation. Returns null if the violation refers to no attempt of its scenario. */
export type IncidentReader = (invariant: string, violation: Violation, recipe: Recipe | null) => Incident | null;

/** Indexes a scenario once, for all of its violations. */
export function incidentReader(history: History, controls: Controls): IncidentReader {
  const byId = new Map(history.attempts.map((one) => [one.attempt.id, one]));
  const byKey = grouped(history.attempts, subjectOf);
  return (invariant, violation, recipe) => {
    const witnesses = inOrder(violation.attempts.map((id) => byId.get(id)));
    const last = witnesses.at(-1);
    if (last === undefined) return null;
    const attempts = byKey.get(subjectOf(last)) ?? ([last] as const);
    const references = [...new Set(witnesses.map(({ attempt }) => attempt.reference))];
    const repeats = invariant === "totals-count-once" ? mainRepeats(history, last.attempt.reference) : null;
    return {
      invariant: repeats === null ? invariant : "at-most-one-effect",
      violation,
      history,
      controls,
      recipe,
      witnesses,
      last,
      attempts,
      first: attempts[0],
      successes: attempts.filter((one) => isSuccess(history, one)),
      faults: faultsAround(history, attempts),
      effects: repeats ?? shownEffects(history, references),
      calls: violation.call
        ? keyedCallsOf(history, violation)
        : references.flatMap((one) => mainWritesOf(history, one)),
    };
  };
}

/**
 * Counts executions from a sum, for an operation that increments its row. The row count stays 1 however often it
 * executes.
 */
function mainRepeats({ effects, footprints }: History, operation: string): readonly Effect[] | null {
  const tallies = effects.known ? [] : (footprints?.tallies.get(operation) ?? []);
  const main = tallies.find(({ isMain, most }) => isMain && most > 1);
  const sum = tallies.find(({ site, isProof, least }) => isProof && least > 1 && site.startsWith(`${main?.site}.`));
  return sum === undefined ? null : Array<Effect>(sum.least).fill({ operation, columns: {} });
}

/**
 * Returns the violation's calls if the dependency supports idempotency keys and one operation sent different keys.
 * Repairs for provider keys apply only then.
 */
function keyedCallsOf(history: History, violation: Violation): readonly OutboundCall[] {
  const finding = findingOf(history, violation);
  return finding?.honoursKeys && ["twice", "changed-key"].includes(finding.kind) ? finding.calls : [];
}

export function subjectOf({ attempt: { key, operation } }: Recorded): string {
  return key === null ? `operation ${operation}` : `key ${key}`;
}

/** Removes duplicate attempts, and sorts the rest by start time. */
export function inOrder(attempts: readonly (Recorded | undefined)[]): readonly Recorded[] {
  return [...new Set(attempts)].filter((one) => one !== undefined).sort((one, two) => one.invokedAt - two.invokedAt);
}
