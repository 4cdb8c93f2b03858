/**
 * A bound on how often an effect may occur in a trial without a race or a fault.
 * A baseline cannot judge such a trial, because it sends the same requests, and so has the same defect.
 */

import { routeAt } from "./outbound.ts";
import { plainPlaces } from "./plain-places.ts";
import type { CellGap } from "./scorecard.ts";
import type { StateChange } from "./state-changes.ts";
import type { Row } from "./store-state.ts";

/** The name of each kind of trial. Files of known failures store the names, so their wording must never change. */
export const BOUND_NAMES = {
  savedState: "a step that had no effect in the snapshot",
  secondUse: "a second use of its object",
  otherOperation: "a request that its answer tells apart",
  equalEffects: "one request alone",
  afterUndo: "a new request after an undo",
  whileQueued: "a new request before its job has ended",
  otherSender: "the event id of another sender",
  lostWebhook: "a webhook that never arrives",
  staleRead: "a second flow between its steps",
} as const;

export type BoundKind = keyof typeof BOUND_NAMES;

/** The value that makes a breach a failure, and the value that accepts it. */
export interface Answers {
  readonly strict: string;
  readonly lenient: string;
}

/** The kinds that are also a setting of a journey. */
export const BOUND_SETTINGS = {
  secondUse: { strict: "once", lenient: "allowed" },
  equalEffects: { strict: "once", lenient: "allowed" },
  afterUndo: { strict: "runs", lenient: "ignored" },
  whileQueued: { strict: "runs", lenient: "ignored" },
  otherSender: { strict: "runs", lenient: "ignored" },
  lostWebhook: { strict: "recovers", lenient: "waits" },
  staleRead: { strict: "refused", lenient: "allowed" },
} as const;

export type BoundSetting = keyof typeof BOUND_SETTINGS;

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
  /** Set if the request comes after time has passed, and after the timed jobs. */
  readonly isAfterWait?: true;
  /** Describes a breach. `EFFECT` in it stands for the effect that occurred too often, or not at all. */
  readonly words: string;
  /** How the owner accepts a breach. */
  readonly advice?: string;
}

export const EFFECT = "<effect>";

/** A scorecard cell that waits for the user to say whether a breach is intended. */
export interface AskedGap extends CellGap {
  /** `answers` are values for `routes`. Without them, the setting `kind` takes the answer. */
  readonly asked?: { readonly kind: BoundSetting; readonly breach: string; readonly answers?: Answers | undefined };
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

/** The work of a request without a success. A new row may only record the attempt, and another call to a provider may undo the first. */
export function lastingWorkIn(
  changes: readonly StateChange[],
  effects: readonly EffectPattern[],
): readonly StateChange[] {
  const undoneAt = changes
    .filter(({ kind, place }) => kind === "call" && effects.every((effect) => effect.place !== place))
    .map(({ place }) => routeAt(place).dependency);
  return changes.filter(({ kind, place }) => kind !== "insert" && !undoneAt.includes(routeAt(place).dependency));
}

function matches(change: StateChange, { place, column, cells = {} }: EffectPattern): boolean {
  const hasCells = Object.entries(cells).every(([name, value]) => (change.cells[name] ?? null) === value);
  return change.place === place && (column === undefined || column in change.cells) && hasCells;
}
