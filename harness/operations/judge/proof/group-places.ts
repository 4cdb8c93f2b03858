/** Lists the rows, sums, and calls of each group of related messages at which the self-check can plant a defect. */

import { counted } from "../../../core/counted.ts";
import { firstOfEach } from "../../../core/grouped.ts";
import { allExcused, type Defect, FACTORS, type Place, type Victim } from "../../../model/judging/place.ts";
import { extended } from "../../../model/run/extended.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import type { RelatedGroup, RelatedTrial } from "../../../model/run/related.ts";
import { isFile, rowWordsOf } from "../../../model/run/writes.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { evidenceOf, type GroupEvidence } from "../trials/related/related-evidence.ts";
import { type Measure, minus } from "../trials/related/related-measure.ts";
import { mayTakeOtherWay } from "../trials/related/related-rule.ts";
import { doneIn, hasStaleEvents, mayBeSkipped } from "../trials/related/related-sequences.ts";
import { answersFor, sentIn } from "../trials/related/related-tallies.ts";
import { copiedColumns, excusesAfter, itemsOf, keylessVictims, shareIn } from "./keyless-defects.ts";

const NOUNS = { call: "call", read: "item", table: "row", query: "row", total: "row" };

export function groupPlaces(recorded: RunHistory): readonly Place[] {
  return recorded.scenarios.flatMap(({ related = [] }, scenario) =>
    related.flatMap((group) => {
      const sites = evidenceOf(group).flatMap((evidence) => evidence.changed.map((measure) => ({ evidence, measure })));
      const places = sites.flatMap(({ evidence, measure }): Place | [] => {
        const unit = unitOf(evidence, measure);
        // A response is not a write, so no defect is planted there.
        if (unit === 0 || measure.source === "response") return [];
        const trials = (isKeyless(group.kind) ? keylessVictims : victimsOf)(evidence, measure);
        const items = itemsOf(evidence, measure);
        const { place } = evidence.siteOf(measure);
        const [one, several] = isFile(place) ? rowWordsOf(place) : [NOUNS[measure.source]];
        const amount = `${counted(unit / items, one, several)}${items > 1 ? " per item" : ""}`;
        return {
          operation: group.name,
          name: evidence.siteOf(measure).name,
          ...(measure.kind === "count" && unit > 0 && { amount }),
          excuses: excusesOf(evidence, measure, trials),
          choices: answersFor(evidence, measure),
          victims: trials.map((trial) => ({
            scenario,
            reference: trial.reference,
            isRetried: new Set(trial.sent).size < trial.sent.length,
            isDisturbed: trial.fault !== undefined || trial.isUnfinished,
            ...(trial.fault && { fault: { words: sentIn(trial), excuses: excusesAfter(trial, measure) } }),
          })),
          plant(defect, victims) {
            const changed = planted(group, evidence, measure, defect, victims);
            const groups = changed && related.map((one) => (one === group ? changed : one));
            const scenarios = recorded.scenarios.map((one, at) =>
              groups && at === scenario ? extended(one, { related: groups }) : one,
            );
            return groups && { ...recorded, scenarios };
          },
        };
      });
      // If several flows write to a place, the first one is used.
      return firstOfEach(places, ({ name }) => name);
    }),
  );
}

function gainOf(measure: Measure, trial: RelatedTrial): number {
  return minus(measure.valueIn(trial), measure.inOrder[0]);
}

/**
 * What one message adds. Returns 0 if no defect can be planted, as for a state, or a column that is only written with
 * its row.
 */
function unitOf(evidence: GroupEvidence, measure: Measure): number {
  if (measure.isDoneBySetup && measure.kind !== "value") return minus(measure.inOrder[0], 0);
  const { group, members } = evidence;
  const stepsOf = (one: Measure): readonly number[] =>
    group.kind !== "inOrder" ? evidence.alone(members).map((trial) => gainOf(one, trial)) : one.steps;
  const rows = measure.rows;
  const steps = stepsOf(measure).filter((step, at) => step !== 0 && !(rows && stepsOf(rows)[at]));
  return measure.has("envelope") && rows ? 0 : (steps.at(-1) ?? 0);
}

/**
 * The trials that received all messages and ended like the declared order. Excludes those in which another order could
 * explain a defect.
 */
function victimsOf(evidence: GroupEvidence, measure: Measure): readonly RelatedTrial[] {
  const { group, members } = evidence;
  const due = evidence.clean(members);
  const maySkip = (trial: RelatedTrial): boolean =>
    group.kind === "same"
      ? trial.kind !== "repeat" && due !== undefined && measure.sizeIn(due) > 1 && measure.hasDistinctCalls(due)
      : (hasStaleEvents(evidence, trial) && measure.followsEvents) || mayTakeOtherWay(evidence, measure, trial, false);
  return evidence.trials.filter(
    (trial) =>
      !["clean", "unknown-type", "equal-times", "fault"].includes(trial.kind) &&
      doneIn(evidence, trial).length === members.length &&
      new Set(trial.sent).size === members.length &&
      !trial.isUnfinished &&
      !maySkip(trial) &&
      due !== undefined &&
      measure.isComparable(due, trial) &&
      measure.isEqual(trial, due),
  );
}

function excusesOf(evidence: GroupEvidence, measure: Measure, [trial]: readonly RelatedTrial[]): Place["excuses"] {
  const { role, seen } = evidence.roleOf(measure);
  if (role === "log" || role === "ignored") return allExcused(seen);
  if (measure.isDoneBySetup) return { missing: "the setup writes it", "wrong-amount": "the setup writes it" };
  if (measure.isSometimes) return { missing: "allowed by the file" };
  if (evidence.group.kind !== "same" || trial === undefined) return {};
  const alone = evidence.alone(evidence.members);
  const writers = alone.filter((one) => measure.sizeIn(one) !== 0);
  const isOptional =
    writers.length < alone.length && writers.some((one) => mayBeSkipped(evidence, measure, trial, one));
  return isOptional ? { missing: "only some members write it, and another may come first" } : {};
}

/** Copies the group with the defect. For a row count, a wrong amount is planted in the rows' amount column. */
function planted(
  group: RelatedGroup,
  evidence: GroupEvidence,
  place: Measure,
  defect: Defect,
  victims: readonly Victim[],
): RelatedGroup | null {
  const isInColumn = defect === "wrong-amount" && place.kind === "count";
  const measure = isInColumn ? place.columns.find((one) => one.hasAmount) : place;
  if (measure === undefined || (place.isDoneBySetup && defect !== "second")) return null;
  const factor = FACTORS[defect];
  const trials = group.trials.map((trial) => {
    if (!victims.some(({ reference }) => reference === trial.reference)) return trial;
    const ofMessage = isInColumn ? gainOf(measure, trial) : unitOf(evidence, measure);
    const unit = isKeyless(group.kind) ? shareIn(evidence, measure, trial, place) : ofMessage;
    const hasCopies = isKeyless(group.kind) && measure.kind === "count";
    const changes = [
      [measure, minus(measure.valueIn(trial), (1 - factor) * unit)] as const,
      ...(hasCopies ? copiedColumns(evidence, measure, trial, factor - 1) : []),
    ];
    const values = Object.fromEntries(changes.map(([one, value]) => [evidence.siteOf(one).name, value]));
    return { ...trial, values: { ...trial.values, ...values } };
  });
  return { ...group, trials };
}
