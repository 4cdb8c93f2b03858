/** Finds a status that an interrupted request leaves behind, such as `running` where finished requests leave `done`. */

import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference, valueInWords } from "../../../model/run/state-changes.ts";
import { isState } from "../../../model/run/usual-names.ts";
import { RUNNING_STATE } from "../../../model/target/english-words.ts";
import { isExtraRow } from "../differences.ts";
import type { DifferenceContext } from "../signs.ts";
import { isMarkedFailed } from "./failed-tries.ts";

const WORD = /^(?!true$|false$)\p{L}[\p{L} _.-]*$/u;

export interface StrandedStatus {
  /** The column, such as `exports.status`. */
  readonly what: string;
  readonly value: string;
  readonly found: string;
  readonly expected: string;
}

/**
 * Whether a failed request or a job has left an extra row with a status that no baseline has, such as `aborted`.
 * Only the owner knows whether such a row counts.
 */
export function mayBeEndedTry({
  group,
  trial,
  difference,
}: Pick<DifferenceContext, "group" | "trial" | "difference">): boolean {
  const hasFailedTry = trial.end.isInJob || trial.end.responses.some(({ reading }) => reading !== "success");
  const status = hasFailedTry && isExtraRow(difference) ? strandedStatusAt(group, trial, difference) : undefined;
  if (status === undefined || RUNNING_STATE.test(status.value)) return false;
  // A status that a baseline has before its job runs marks work that is still to come.
  return !group.trials
    .flatMap(({ end }) => end.beforeJobs ?? [])
    .some(({ place, cells }) => place === difference.change.place && Object.values(cells).includes(status.value));
}

export function strandedStatusAt(
  group: RouteGroup,
  trial: RouteTrial,
  difference: StateDifference,
): StrandedStatus | undefined {
  const { change, column } = difference;
  // Consider only writes that the trial made. For a write that the trial lacks, `change` comes from the baseline.
  if (trial.fault === undefined || !trial.end.changes.includes(change)) return undefined;
  return strandedStatusIn(group, change, column === undefined ? undefined : [column]);
}

export function strandedStatusIn(
  group: RouteGroup,
  change: StateChange,
  columns = Object.keys(change.cells),
): StrandedStatus | undefined {
  const [{ trials, facts }, { place, kind, cells, expires }] = [group, change];
  if (kind === "call" || expires || isMarkedFailed(group, change)) return undefined;
  const finished = trials
    .flatMap((one) => (one.kind === "clean" ? one.end.changes : []))
    .filter((one) => one.place === place);
  return columns.flatMap((column) => {
    const [what, value] = [`${place}.${column}`, cells[column] ?? ""];
    const isStatus = (one: string): boolean => WORD.test(one) || (isState(column) && isNumeric(one));
    if (!isStatus(value) || what in facts.varying) return [];
    const usual = finished.flatMap((one) => [one.cells[column] ?? [], one.was?.[column] ?? []].flat());
    if (usual[0] === undefined || !usual.every(isStatus) || usual.includes(value)) return [];
    const found = `${valueInWords(value)}, which no finished request leaves behind`;
    return { what, value, found, expected: valueInWords(usual[0]) };
  })[0];
}
