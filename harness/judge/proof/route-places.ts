/** The writes and calls of each route of a journey, as places for planted defects. */
import { grouped } from "../../core/grouped.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { isRestored, type RestoredGroup, type RestoredTrial } from "../../model/run/related.ts";
import {
  differencesBetween,
  type StateChange,
  type StateDifference,
  siteOfDifference,
} from "../../model/run/state-changes.ts";
import { WRONG_AMOUNT_FACTOR } from "../../model/run/tolerances.ts";
import { extended } from "../extended.ts";
import { levelOf } from "../trials/restored/assessment.ts";
import { amountsIn, isOtherAmount } from "../trials/restored/cell-senses.ts";
import { cleanOf } from "../trials/restored/right-ends.ts";
import { assessmentsOf, choicesAt } from "../trials/restored/route-tallies.ts";
import { isBookkeepingBesideEffect, isListedIn, isOfEachTry, isRecordBesideEffect } from "../trials/restored/weight.ts";
import { allExcused, type Defect, type Place } from "./place.ts";

export function routePlaces(recorded: RunHistory): readonly Place[] {
  return recorded.scenarios.flatMap(({ related = [] }, scenario) =>
    related.filter(isRestored).flatMap((group) => {
      const all = differencesBetween(cleanOf(group, [group.name])?.end.changes ?? [], [], group.restored.varying);
      const writes = [...grouped(all, siteOfDifference).values()].map(([first]) => first);
      const victims = victimsIn(group);
      if (victims.size === 0) return [];
      return writes.map(
        (write): Place => ({
          operation: group.name,
          name: siteOfDifference(write),
          excuses: excusesOf(group, write),
          choices: choicesAt(group, write),
          victims: [...victims.keys()].map(({ reference }) => ({
            scenario,
            reference,
            isRetried: true,
            isDisturbed: false,
          })),
          plant(defect, chosen) {
            const trials = group.trials.map((trial) => {
              const settled = chosen.some(({ reference }) => reference === trial.reference) && victims.get(trial);
              const changes = settled && planted(group, settled, write, defect);
              return changes ? { ...trial, end: { ...trial.end, changes, isSecondPlay: true as const } } : trial;
            });
            if (trials.every((trial, at) => trial === group.trials[at])) return null;
            const groups = related.map((one) => (one === group ? { ...group, trials } : one));
            const scenarios = recorded.scenarios.map((one, at) =>
              at === scenario ? extended(one, { related: groups }) : one,
            );
            return { ...recorded, scenarios };
          },
        }),
      );
    }),
  );
}

/** The races of the request with itself that ended right, each with its changes after its jobs. */
function victimsIn(group: RestoredGroup): ReadonlyMap<RestoredTrial, readonly StateChange[]> {
  const entries = [...assessmentsOf(group)].flatMap(([trial, found]) => {
    const isOwnRace = !trial.fault && !trial.story && trial.sent.length > 1 && new Set(trial.sent).size === 1;
    const isDone = trial.end.responses.some(({ reading }) => reading === "success");
    const isOpen =
      trial.end.responses.some(({ reading }) => reading === "unknown") && !(group.name in group.restored.onceBy);
    const isRight = ["right", "note"].includes(levelOf(found));
    return isOwnRace && isDone && !isOpen && isRight ? [[trial, found.clean.end.changes] as const] : [];
  });
  return new Map(entries);
}

function excusesOf(group: RestoredGroup, write: StateDifference): Place["excuses"] {
  if (isListedIn(group.rules.ignore, write)) return allExcused("allowed by the file");
  if (isBookkeepingBesideEffect(group, write) && !group.rules.count.includes(siteOfDifference(write)))
    return allExcused("it looks like a count of tries or a sort order, so a difference is a note");
  if (isRecordBesideEffect(group, write) && !isListedIn(group.rules.count, write))
    return allExcused("it looks like a log, a cache, or a record of keys, so a difference is a note");
  if (
    isOfEachTry(group, write.change.place) &&
    !(group.name in group.restored.onceBy) &&
    !isListedIn(group.rules.count, write)
  )
    return allExcused("a repeat that does no other work writes it too");
  if (group.restored.varying[siteOfDifference(write)]) return allExcused("each clean play writes another value");
  const isAdded = write.change.kind === "insert" || write.change.kind === "call" || isOtherAmount(write);
  return {
    ...(!isAdded && { second: "a second write leaves the same state" }),
    ...(isListedIn(group.rules.sometimes ?? [], write) && { missing: "allowed by the file" }),
  };
}

/** Null: there is no such defect at this write. */
function planted(group: RestoredGroup, changes: readonly StateChange[], write: StateDifference, defect: Defect) {
  const { kind, place, row } = write.change;
  const index = changes.findIndex((one) => one.kind === kind && one.place === place && one.row === row);
  const change = changes[index];
  if (change === undefined) return null;
  if (write.column === undefined && defect === "missing") return changes.toSpliced(index, 1);
  if (write.column === undefined && defect === "second") return kind === "delete" ? null : [...changes, { ...change }];
  const column = write.column ?? amountsIn(change, group.restored.varying)[0];
  if (column === undefined || !(column in change.cells)) return null;
  if (defect !== "missing" && kind === "update" && !isOtherAmount(write)) return null;
  const was = change.was?.[column] ?? null;
  const step = (Number(change.cells[column]) - Number(was)) * (defect === "second" ? 2 : WRONG_AMOUNT_FACTOR);
  const value = defect === "missing" ? was : String(Number(was) + step);
  return changes.with(index, { ...change, cells: { ...change.cells, [column]: value } });
}
