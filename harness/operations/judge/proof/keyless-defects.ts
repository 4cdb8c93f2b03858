/**
 * Defines the planted defects for actions without a key: one click, one item of a scheduled run, or one race winner
 * takes effect twice or not at all.
 */

import type { Place } from "../../../model/judging/place.ts";
import { type RelatedTrial, winnersOf } from "../../../model/run/related.ts";
import { ITEMS_MIN } from "../../../model/run/tolerances.ts";
import type { GroupEvidence } from "../trials/related/related-evidence.ts";
import { type Measure, minus, textsOf } from "../trials/related/related-measure.ts";
import { rightEnds } from "../trials/related/related-sequences.ts";

/**
 * The trials that wrote here and ended correctly. If every repeat differs, the run asks about this place. Then all
 * trials qualify except the sequential repeat, which a missing write would make correct.
 */
export function keylessVictims(evidence: GroupEvidence, measure: Measure): readonly RelatedTrial[] {
  const writers = evidence.trials.filter(
    (trial) => trial.kind !== "clean" && trial.kind !== "idle" && shareIn(evidence, measure, trial) !== 0,
  );
  const right = writers.filter((trial) =>
    rightEnds(evidence, measure, trial).some((end) => measure.isWrittenIn(end) && measure.isEqual(end, trial)),
  );
  return right.some(({ fault }) => fault === undefined) ? right : writers.filter(({ kind }) => kind !== "repeat");
}

/** The amount that one click, item, or race winner of a trial adds. The winner must be one that writes to `writer`. */
export function shareIn(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial, writer = measure): number {
  const alone = actorOf(evidence, writer, trial);
  return alone === undefined ? 0 : minus(measure.valueIn(alone), measure.inOrder[0]) / itemsOf(evidence, writer);
}

/**
 * The number of items that contribute to a scheduled run's write. 1 for other groups, or if the run writes once for all
 * items.
 */
export function itemsOf(evidence: GroupEvidence, measure: Measure): number {
  const { kind, measures } = evidence.group;
  if (kind !== "scheduled") return 1;
  const ofSetup = Object.entries(evidence.clean([])?.values ?? {});
  const rows = ofSetup.flatMap(([name, value]) => (measures[name]?.kind === "count" ? Number(value) : []));
  const counts = rows.filter((count) => count >= ITEMS_MIN);
  const items = counts.length > 0 ? Math.min(...counts) : ITEMS_MIN;
  const [step = 0] = measure.steps;
  return Number.isInteger(step) && step % items !== 0 && (measure.kind === "count" || !measure.hasAmount) ? 1 : items;
}

/**
 * The column values after adding `copies` copies of a trial's rows or calls. Each copy has the values of the original.
 */
export function copiedColumns(evidence: GroupEvidence, rows: Measure, trial: RelatedTrial, copies: number) {
  const alone = actorOf(evidence, rows, trial);
  const added = copies * shareIn(evidence, rows, trial);
  return rows.columns.flatMap((column): readonly (readonly [Measure, number | string])[] => {
    const value = column.valueIn(trial);
    if (typeof value === "number") return [[column, minus(value, -copies * shareIn(evidence, column, trial, rows))]];
    const usual = textsOf(alone && column.valueIn(alone)).slice(-Math.abs(added));
    const texts = textsOf(value);
    const without = (all: readonly string[], text: string) => all.toSpliced(all.indexOf(text), 1);
    const changed = added > 0 ? [...texts, ...usual].sort() : usual.reduce(without, texts);
    return texts.length === 0 ? [] : [[column, changed.join(", ")]];
  });
}

/**
 * The defects that a fault can cause in a correct service. An amount is never repeated, and may be lost only if the
 * target file allows it.
 */
export function excusesAfter({ fault }: RelatedTrial, measure: Measure): Place["excuses"] {
  const excuse = "a call without a key cannot commit with a write";
  if (fault === undefined || measure.has("keyed")) return {};
  if (measure.has("at-most-once")) return { missing: excuse };
  if (measure.hasAmount) return {};
  if (measure.source === "call") return { second: excuse, missing: excuse };
  return fault.besideCall === undefined ? {} : { missing: excuse };
}

/** The baseline of the action, or of a race winner that writes here. */
function actorOf(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial): RelatedTrial | undefined {
  const actors = evidence.alone(evidence.kind === "race" ? winnersOf(trial) : evidence.members);
  return actors.findLast((one) => measure.sizeIn(one) !== 0);
}
