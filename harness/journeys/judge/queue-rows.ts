/** A queue's own rows are not the work. Once a job has ended, its business rows and calls decide the trial. */
import type { RouteGroup } from "../../model/run/route-group.ts";
import { differencesBetween, isNumeric, type StateChange } from "../../model/run/state-changes.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import { isSurplus, varyingIn } from "./differences.ts";
import { writesOnce } from "./right-ends.ts";
import { type DifferenceContext, isMarkOfRetry } from "./signs.ts";

/** A priority or a limit of retries up to this may equal a field of the request by chance. */
const SETTING_MAX = 3;

/** Whether the difference is in the row of a job that has ended, while no work is missing. */
export function isOfEndedJob(context: DifferenceContext): boolean {
  const { group, trial, clean, difference, differences } = context;
  if (!isJobRow(group, difference.change)) return false;
  const work = clean.end.changes.flatMap((one) => (isJobRow(group, one) ? [] : one.place));
  const lacksWork = differences.some((one) => work.includes(one.change.place) && !isSurplus(one));
  return !lacksWork && (trial.end.haveJobsEnded === true || isLikeFinishedJob(context));
}

/**
 * A worker may also poll a business table, such as `refunds`. A job differs from such a row in that only its payload says
 * what it is about: no other column has the key, an amount of the request, or a reference.
 */
export function isJobRow(
  { facts: { queues, evidence } }: RouteGroup,
  { place, kind, cells, refs }: StateChange,
): boolean {
  if (kind !== "insert" || !queues?.includes(baseNameOf(place)) || evidence.holdsKey.includes(place)) return false;
  const isOfBusiness = ([column, value]: readonly [string, string | null]): boolean => {
    if (isInJson(column)) return false;
    if (!isNumeric(value)) return refs?.[column] !== undefined;
    const { type, fields } = evidence.numbers[`${place}.${column}`] ?? {};
    return type === "id" || (fields !== undefined && Math.abs(Number(value)) > SETTING_MAX);
  };
  return Object.keys(cells).some(isInJson) && !Object.entries(cells).some(isOfBusiness);
}

/** Whether the row ends as a job of the clean request does, apart from its tries and its result. */
function isLikeFinishedJob(context: DifferenceContext): boolean {
  const { group, trial, difference } = context;
  // The job of another route may differ only in its payload, and have no visible work.
  const isOwn = trial.sent.every(
    (name) => name === group.name || group.facts.requests[name]?.route === group.facts.route,
  );
  return writesOnce(group).some((finished) =>
    differencesBetween([difference.change], [finished], varyingIn(group, trial)).every(
      (one) =>
        one.side === "other" && ((isOwn && isInJson(one.column)) || isMarkOfRetry({ ...context, difference: one })),
    ),
  );
}

function isInJson(column: string): boolean {
  return column.includes("/");
}
