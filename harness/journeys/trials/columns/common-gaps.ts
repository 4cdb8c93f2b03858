/** Shared messages that explain why a trial did not run. Identical messages share one footnote in the scorecard. */
import type { StateChange } from "../../../model/run/state-changes.ts";
import { FILE_TABLE } from "../../../model/run/writes.ts";
import type { Handler } from "../../plans/route-plans.ts";

export const LEFT_BY_QUICK = "--quick leaves these trials out. Run without it";
export const AFTER_FAILURE = "a simpler trial of this route has failed. Repair that first";
export const UNOBSERVED = "Idemproof cannot hold the statements of this store";

/** Whether a proxy or a mock observed a commit or an outgoing call of the request. Writes to SQLite or files bypass both. */
export function isObserved({ points }: Handler): boolean {
  return points.some(({ isDurable }) => isDurable);
}

/** Whether the request has writes that bypass the proxies. Changes to `records`, such as logs, do not count. */
export function hasUnseenWrites(
  { points }: Handler,
  changes: readonly StateChange[],
  records: readonly string[],
): boolean {
  const hasCommit = points.some(({ at, isDurable }) => isDurable && at.kind !== "call");
  return changes.some(
    ({ kind, place }) => kind !== "call" && !records.includes(place) && (!hasCommit || place.startsWith(FILE_TABLE)),
  );
}
