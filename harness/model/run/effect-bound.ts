/**
 * A bound on how often an effect may occur in a trial without a race or a fault.
 * A baseline cannot judge such a trial, because it sends the same requests, and so has the same defect.
 */

import { plainPlaces } from "./plain-places.ts";
import type { CellGap } from "./scorecard.ts";
import type { StateChange } from "./state-changes.ts";
import type { Row } from "./store-state.ts";

/**
 * Each kind is a setting of a journey, with a strict and a lenient value. `name` is the name of its trial.
 * Files of known failures store the names, so their wording must never change.
 */
export const BOUND_KINDS = {
  secondUse: { name: "a second use of its object", strict: "once", lenient: "allowed" },
  equalEffects: { name: "one request alone", strict: "once", lenient: "allowed" },
  afterUndo: { name: "a new request after an undo", strict: "runs", lenient: "ignored" },
  whileQueued: { name: "a new request before its job has ended", strict: "runs", lenient: "ignored" },
  otherSender: { name: "the event id of another sender", strict: "runs", lenient: "ignored" },
  lostWebhook: { name: "a webhook that never arrives", strict: "recovers", lenient: "waits" },
} as const;

export type BoundKind = keyof typeof BOUND_KINDS;

/** Matches the changes of a place that write the `column`, and have the `cells`. */
export interface EffectPattern {
  readonly place: string;
  readonly column?: string | undefined;
  readonly cells?: Row;
}

export interface EffectBound {
  readonly kind: BoundKind;
  readonly effects: readonly EffectPattern[];
  /** The limits for the number of changes that match one of the effects. */
  readonly least?: number;
  readonly most?: number;
  /** The bound does not apply if the trial also has such a change. */
  readonly unless?: EffectPattern;
  /** Set if the bound holds because an earlier request has the same effect. False after a repair has removed that one. */
  repeatsStep?: boolean;
  /** Describes a breach. `EFFECT` in it stands for the effect that occurred too often, or not at all. */
  readonly words: string;
}

export const EFFECT = "<effect>";

/** A scorecard cell that waits for the user to say whether a breach is intended. */
export interface AskedGap extends CellGap {
  readonly asked?: { readonly kind: BoundKind; readonly breach: string };
}

/** Describes how the changes break the bound. Undefined if they keep it. */
export function breachOf(bound: EffectBound, changes: readonly StateChange[]): string | undefined {
  if (bound.repeatsStep === false) return undefined;
  const { effects, least = 0, most = Infinity, unless, words } = bound;
  const occurs = (effect: EffectPattern): boolean => changes.some((one) => matches(one, effect));
  const count = changes.filter((one) => effects.some((effect) => matches(one, effect))).length;
  const effect = effects.find(occurs) ?? effects[0];
  if (effect === undefined || (count >= least && count <= most) || (unless && occurs(unless))) return undefined;
  const { place, column } = effect;
  return plainPlaces(words.replace(EFFECT, () => (column === undefined ? place : `${place}.${column}`)));
}

function matches(change: StateChange, { place, column, cells = {} }: EffectPattern): boolean {
  const hasCells = Object.entries(cells).every(([name, value]) => (change.cells[name] ?? null) === value);
  return change.place === place && (column === undefined || column in change.cells) && hasCells;
}
