/** Lists the points in the test at which a late retry of a request can be sent. */

import { type CandidateRule, implied, impossible } from "../../../../model/run/candidates.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { holds, tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { sharesRow } from "../../experiments/requests/shared-rows.ts";

const FREED_ID = impossible("freed-id", "the key names an object that the test has deleted");
const UNREAD = implied("unread-writes", "that request changes nothing that a repeat reads, apart from adding its key");
const LIKE_WRITES = implied("like-writes", "the repeat follows the first and the last request with such writes");

export interface LatePoint {
  readonly after: JourneyRequest;
  readonly rule: CandidateRule | undefined;
}

export interface RepeatFacts {
  /** The tables that the request reads or writes when it is sent again. Undefined if it may use any table. */
  readonly tables: readonly string[] | undefined;
  readonly records: readonly string[];
}

export function latePoints(
  request: JourneyRequest,
  later: readonly JourneyRequest[],
  { tables, records }: RepeatFacts,
): readonly LatePoint[] {
  const writers = later.filter(({ changes }) => changes.length > 0);
  const { key = "", mayNameObject } = request;
  const isRead = ({ kind, place }: StateChange): boolean =>
    tables === undefined || (tables.includes(baseNameOf(place)) && !(kind === "insert" && records.includes(place)));
  const kinds = writers.map((one) => String([one.route, sharesRow(request, one), ...new Set(one.changes.map(kindOf))]));
  const ruleOf = (one: JourneyRequest, at: number): CandidateRule | undefined => {
    if (mayNameObject && holds(request.after, key) && !holds(one.after, key)) return FREED_ID;
    if (one === writers.at(-1)) return undefined;
    if (!sharesRow(request, one) && !one.changes.some(isRead)) return UNREAD;
    const kind = kinds[at] ?? "";
    return kinds.indexOf(kind) < at && at < kinds.lastIndexOf(kind) ? LIKE_WRITES : undefined;
  };
  return [{ after: request, rule: undefined }, ...writers.map((after, at) => ({ after, rule: ruleOf(after, at) }))];
}

/**
 * Lists the tables that the request reads or writes when it is sent again. Returns undefined if the list may be
 * incomplete because of an SQL view, a background job, or a store whose statements we cannot see.
 */
export function tablesOfRepeat(request: JourneyRequest, steps: readonly ObservedStep[]): RepeatFacts["tables"] {
  const used = steps.flatMap(({ at, tables }) => (at.kind === "read" || at.kind === "write" ? tables : []));
  const known = [...tablesIn(request.after).keys()].map(baseNameOf);
  const isObserved = ({ kind, place }: StateChange): boolean =>
    kind !== "insert" || request.steps.some(({ tables }) => tables.includes(baseNameOf(place)));
  const isWhole = used.length > 0 && used.every((table) => known.includes(table)) && request.changes.every(isObserved);
  return isWhole && steps.every(({ at }) => !at.isLate) ? used : undefined;
}

/**
 * Returns a key that is equal for similar changes. Two updates are similar if they set the same columns to the same
 * values, such as `status=paid`. Values with digits, such as amounts and times, are not compared.
 */
function kindOf({ kind, place, cells, was = {} }: StateChange): string {
  const words = Object.keys(was).map((column) => `${column}=${/\d/.test(cells[column] ?? "") ? "" : cells[column]}`);
  return `${kind} ${place} ${words}`;
}
