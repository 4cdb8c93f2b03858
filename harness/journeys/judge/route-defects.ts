/** Plants a defect into a trial of a route that ended right. A route passes only if such a defect would fail it. */
import { grouped } from "../../core/grouped.ts";
import { type Defect, FACTORS, type Place } from "../../judge/proof/place.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateChange, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { assess, isWrong, levelOf } from "./assessment.ts";
import { writesOfRequest } from "./right-ends.ts";
import { isOtherNumber, quantitiesIn } from "./roles/quantities.ts";
import { promisesOnce } from "./roles/roles.ts";
import { assessmentsOf } from "./route-tallies.ts";

const CONTROLS = ["second", "missing"] as const;

/** A second or a missing write at one of its places would have failed the route. */
export function isProved(group: RouteGroup): boolean {
  const [victim] = victimsIn(group);
  const fails = (write: StateDifference) =>
    victim !== undefined && CONTROLS.some((defect) => reactionTo(group, victim, write, defect) === "fails");
  return writesBySite(group).some(fails);
}

/** Undefined: the defect does not fit the write, or is at most a note. */
export function reactionTo(group: RouteGroup, victim: RouteTrial, write: StateDifference, defect: Defect) {
  const trial = planted(group, victim, write, defect);
  const assessment = trial && assess(group, trial);
  const level = assessment && levelOf(assessment);
  return level === "failure" ? "fails" : level === "question" ? "asks" : undefined;
}

/** The defects at this write that a snapshot of an earlier release still lets pass, each with its reason. */
export function notedDefects(group: RouteGroup, victim: RouteTrial, write: StateDifference): Place["excuses"] {
  const entries = CONTROLS.flatMap((defect) => {
    const trial = planted(group, victim, write, defect);
    const noted = trial && assess(group, trial)?.differences.find(({ rule }) => rule === "older-snapshot");
    const isThere = noted?.difference.change.place === write.change.place;
    return isThere ? [[defect, `${noted.because}, so a difference is a note`]] : [];
  });
  return Object.fromEntries(entries);
}

/** One write of a clean request for each table or column. */
export function writesBySite(group: RouteGroup): readonly StateDifference[] {
  return [...grouped(writesOfRequest(group), siteOfDifference).values()].map(([first]) => first);
}

/** The races of the request with itself that ended right, each with its changes after its jobs. */
export function victimsIn(group: RouteGroup): readonly RouteTrial[] {
  return [...assessmentsOf(group)].flatMap(([trial, assessment]) => {
    const readings = trial.end.responses.map(({ reading }) => reading);
    const isDuplicate = readings.length > 1 && new Set(trial.sent).size === 1;
    const isOwnRace = isDuplicate && !trial.fault && !trial.story;
    const isOpen = readings.includes("unknown") && !promisesOnce(group);
    const hasEndedRight = readings.includes("success") && !isOpen && !isWrong(assessment);
    return isOwnRace && hasEndedRight ? { ...trial, end: { ...trial.end, changes: assessment.clean.end.changes } } : [];
  });
}

/** Undefined: there is no such defect at this write. */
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
  const index = changes.findIndex((one) => one.kind === kind && one.place === place && one.row === row);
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
