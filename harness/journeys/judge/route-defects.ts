/**
 * The self-check: plants a fake defect in the data of a passed trial.
 * A route passes only if the judge would catch such a defect.
 */
import { firstOfEach } from "../../core/grouped.ts";
import { type Defect, FACTORS, type Place } from "../../model/judging/place.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateChange, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { assess, isWrong, levelOf } from "./assessment.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { answeredOnce } from "./open-answer.ts";
import { writesOfRequest } from "./right-ends.ts";
import { isOtherNumber, quantitiesIn } from "./roles/quantities.ts";
import { promisesOnce } from "./roles/roles.ts";

const PLANTED_DEFECTS = ["second", "missing"] as const;

/** Whether the judge would fail the route if at least one of its writes were duplicated or missing. */
export function isProved(group: RouteGroup): boolean {
  const [victim] = victimsIn(group);
  const fails = (write: StateDifference) =>
    victim !== undefined && PLANTED_DEFECTS.some((defect) => reactionTo(group, victim, write, defect) === "fails");
  return writesBySite(group).some(fails);
}

/** Returns how the judge reacts to a planted defect. Undefined if the defect does not apply to the write, or is tolerated. */
export function reactionTo(group: RouteGroup, victim: RouteTrial, write: StateDifference, defect: Defect) {
  const trial = planted(group, victim, write, defect);
  const assessment = trial && assess(group, trial);
  const level = assessment && levelOf(assessment);
  return level === "failure" ? "fails" : level === "question" ? "asks" : undefined;
}

/**
 * Lists the planted defects at this write that pass only because the snapshot has no `logs` line,
 * or because the question about the route's repeat is open. Each comes with its reason.
 */
export function notedDefects(group: RouteGroup, victim: RouteTrial, write: StateDifference): Place["excuses"] {
  const entries = PLANTED_DEFECTS.flatMap((defect) => {
    const trial = planted(group, victim, write, defect);
    const assessment = trial && assess(group, trial);
    // Two successes with only one write are right under the answer `once`. The run asks for that answer anyway.
    if (defect === "missing" && assessment && !isWrong(assessment) && answeredOnce(group, victim))
      return [[defect, "it depends on the answer `once` or `allowed`"]];
    const noted = assessment?.differences.find(({ rule }) => rule === "no-logs-line");
    const isThere = noted?.difference.change.place === write.change.place;
    return isThere ? [[defect, `${noted.because}, so a difference is a note`]] : [];
  });
  return Object.fromEntries(entries);
}

/** Returns one write of the baseline for each table or column. */
export function writesBySite(group: RouteGroup): readonly StateDifference[] {
  return firstOfEach(writesOfRequest(group), siteOfDifference);
}

/**
 * Lists the passed trials with duplicate requests, in which defects can be planted.
 * Each gets its baseline's final state, including background jobs.
 */
export function victimsIn(group: RouteGroup): readonly RouteTrial[] {
  return [...assessmentsOf(group)].flatMap(([trial, assessment]) => {
    const readings = trial.end.responses.map(({ reading }) => reading);
    const isDuplicate = readings.length > 1 && new Set(trial.sent).size === 1;
    const isOwnRace = isDuplicate && !trial.fault && !trial.story && !trial.end.isOfRules;
    const isOpen = readings.includes("unknown") && !promisesOnce(group);
    const hasEndedRight = readings.includes("success") && !isOpen && !isWrong(assessment);
    return isOwnRace && hasEndedRight ? { ...trial, end: { ...trial.end, changes: assessment.clean.end.changes } } : [];
  });
}

/** Returns a copy of the trial with the defect planted at this write, or undefined if the defect does not apply there. */
export function planted(
  group: RouteGroup,
  victim: RouteTrial,
  write: StateDifference,
  defect: Defect,
): RouteTrial | undefined {
  const changes = withDefect(group, victim.end.changes, write, defect);
  return changes && { ...victim, end: { ...victim.end, changes, isSecondPlay: true } };
}

function withDefect(group: RouteGroup, changes: readonly StateChange[], write: StateDifference, defect: Defect) {
  const { kind, place, row } = write.change;
  const index = changes.findIndex(
    (one) => one.place === place && (group.facts.varying[place] === "row" || (one.kind === kind && one.row === row)),
  );
  const change = changes[index];
  if (change === undefined) return undefined;
  if (write.column === undefined && defect === "missing") return changes.toSpliced(index, 1);
  if (write.column === undefined && defect === "second")
    return kind === "delete" ? undefined : [...changes, { ...change }];
  const column = write.column ?? quantitiesIn(group, change)[0];
  if (column === undefined || !(column in change.cells)) return undefined;
  const { [column]: value, ...others } = change.cells;
  const { [column]: _, ...times } = change.times ?? {};
  if (defect === "missing") return changes.with(index, { ...change, cells: others, times });
  if (kind === "update" && !isOtherNumber(group, write)) return undefined;
  const was = Number(change.was?.[column] ?? 0);
  const moved = String(was + (Number(value) - was) * FACTORS[defect]);
  return changes.with(index, { ...change, cells: { ...change.cells, [column]: moved } });
}
