/**
 * Finds a new operation that the service mistakes for a duplicate, such as the second pause in "pause, resume, pause".
 */

import type { EffectBound, EffectPattern } from "../../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { routeAt } from "../../../../model/run/outbound.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { CellChange } from "../bounds/step-effects.ts";
import { isSameCell, stateInWords } from "../bounds/step-effects.ts";
import type { Transition } from "./explorer.ts";

export interface SwallowedStep {
  readonly earlier: Transition;
  readonly bound: EffectBound;
}

export function swallowedIn(transition: Transition): SwallowedStep | undefined {
  const { from, step, sent, outcome, cellChanges, moves } = transition;
  const [earlier, undo] = from.path.slice(-2);
  if (!earlier || !undo || earlier.step.name !== step.name || outcome === "refused") return undefined;
  const isNew = sent.onceBy === undefined || sent.key !== earlier.sent.key;
  // In "pause, resume, pause", require that "resume" undid each change of the first "pause".
  // Numbers need not return to their old values, because a version counter only rises.
  const isBack = (one: CellChange): boolean =>
    undo.cellChanges.some((back) => isSameCell(one, back) && back.to === one.from);
  const state = earlier.cellChanges.find(isBack);
  if (!isNew || sent.isScheduled || !state || !earlier.cellChanges.every((one) => isBack(one) || isNumeric(one.to)))
    return undefined;
  const boundOf = (effects: readonly EffectPattern[], result: string): EffectBound => {
    const words = `after ${undo.sent.route} has undone it, a new request gets a success, but ${result}`;
    return { kind: "afterUndo", effects, least: 1, words };
  };
  if (!cellChanges.some((one) => isSameCell(one, state))) {
    const bound = boundOf([{ place: state.place, column: state.column }], stateInWords(state, state.from));
    return { earlier, bound };
  }
  // In "pause, resume, pause": if the service told a provider about "resume", it must also report the second "pause".
  const told = undo.moves.flatMap(({ isCall, site }) => (isCall ? routeAt(site).dependency : []));
  const dropped = earlier.moves.filter(
    ({ isCall, site }) =>
      isCall &&
      told.includes(routeAt(site).dependency) &&
      sent.steps.some(({ at }) => at.kind === "call" && at.place === site) &&
      moves.every((one) => one.site !== site),
  );
  if (dropped.length === 0) return undefined;
  const bound = boundOf(
    dropped.map(({ site }) => ({ place: site })),
    `its call to ${EFFECT} has the key of the first one, and no effect`,
  );
  return { earlier, bound };
}
