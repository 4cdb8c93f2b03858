/**
 * Step 3 of the judge: classifies each table or column. A write is a business effect, unless an experiment shows that
 * it is a cache, a log, or an idempotency-key table, or the snapshot lists it as a log. Only this folder interprets
 * names, and a name never excuses a quantity or a request that must be idempotent.
 */

import type { RouteGroup } from "../../../model/run/route-group.ts";
import { isNumeric, type StateDifference, siteOfDifference } from "../../../model/run/state-changes.ts";
import { isRecorded } from "../../../model/run/unrecorded.ts";
import { senseOfTable } from "../../../model/run/usual-names.ts";
import { isListed } from "../../../model/run/writes.ts";
import { isListedIn } from "../differences.ts";
import { writesOnce } from "../right-ends.ts";
import { isOnlyEffect, looksLikeLog } from "./likeness.ts";
import { isBookkeeping, isNamedAsRecord } from "./names.ts";
import { hasClearQuantity, mayHaveQuantity } from "./quantities.ts";

export interface Role {
  readonly kind: "keys" | "cache" | "request-log" | "log";
  readonly source: "experiment" | "snapshot" | "name";
}

/**
 * Classifies a write as bookkeeping, or returns undefined for a business effect.
 * `isOnce` means that a request in the trial must be idempotent.
 */
export function roleOf(group: RouteGroup, write: StateDifference, isOnce = promisesOnce(group)): Role | undefined {
  if (write.change.kind === "call") return undefined;
  const source = isRecorded(group.facts, "roles") ? "experiment" : "name";
  if (isKeyRecord(group, write)) return { kind: "keys", source };
  if (isCache(group, write)) return { kind: "cache", source };
  if (isRequestLog(group, write)) return { kind: "request-log", source: "experiment" };
  if (isOnce || mayHaveQuantity(group, write)) return undefined;
  const logs = group.facts.snapshot?.logs;
  if (logs === undefined) return looksLikeLog(group, write) ? { kind: "log", source: "name" } : undefined;
  return isListedIn(logs, write) && !isOnlyEffect(group, write) ? { kind: "log", source: "snapshot" } : undefined;
}

export function promisesOnce({ name, facts }: RouteGroup): boolean {
  return name in facts.onceBy;
}

/** Whether the role (such as "log") applies only to the written column, and not to its whole table. */
export function isColumnRole({ facts }: RouteGroup, write: StateDifference, { kind }: Role): boolean {
  const tables =
    kind === "request-log" && facts.ofEachRequest
      ? [...facts.ofEachRequest, ...facts.evidence.rateLimiters]
      : facts.snapshot?.logs;
  if (kind === "keys" || kind === "cache" || isListed(tables ?? [], { table: write.change.place })) return false;
  return tables !== undefined || !isNamedAsRecord(write.change.place);
}

/**
 * Whether a write is bookkeeping or looks like a log, even if the snapshot does not list it.
 * This lenient check suits routes whose retry runs again, and so cannot pass anyway.
 */
export function isRecord(group: RouteGroup, write: StateDifference): boolean {
  return roleOf(group, write) !== undefined || (!mayHaveQuantity(group, write) && looksLikeLog(group, write));
}

/**
 * Whether the setting `tables.count` declares this write an effect.
 * A retry counter must be listed by its column, and not only by its table.
 */
export function isCounted({ rules }: RouteGroup, write: StateDifference): boolean {
  const { place, cells } = write.change;
  // A counter often begins as a new row, so a listed number makes its row count too.
  const hasListedNumber = Object.keys(cells).some(
    (column) => isNumeric(cells[column]) && rules.count.includes(`${place}.${column}`),
  );
  if (write.column === undefined && hasListedNumber) return true;
  return isListedIn(
    rules.count.filter((name) => !isBookkeeping(write.column ?? "") || name !== write.change.place),
    write,
  );
}

/**
 * Tells whether each row of the table belongs to one job or to one request.
 * A small number in such a row may count attempts.
 */
export function countsTries({ facts }: RouteGroup, { change, column = "" }: StateDifference) {
  const { evidence } = facts;
  if (!isRecorded(facts, "roles")) return isBookkeeping(column) ? "job" : undefined;
  if (evidence.polled.includes(change.place)) return "job";
  return evidence.holdsKey.includes(change.place) ? "request" : undefined;
}

/** Whether the table seems to record only that a request has arrived, as a log or an idempotency-key table does. */
export function isInbox({ facts: { evidence } }: RouteGroup, place: string): boolean {
  return isNamedAsRecord(place) || evidence.holdsKey.includes(place);
}

function isKeyRecord(group: RouteGroup, write: StateDifference): boolean {
  const { place } = write.change;
  const { evidence } = group.facts;
  const holdsKeys = isRecorded(group.facts, "roles")
    ? evidence.keyRecords.includes(place)
    : senseOfTable(place) === "keys";
  if (!holdsKeys) return false;
  // Ignore fields inside JSON columns, because a stored response repeats the amounts of other tables.
  const cells = Object.fromEntries(Object.entries(write.change.cells).filter(([column]) => !column.includes("/")));
  const row = { change: { ...write.change, cells }, side: "extra" } as const;
  return !hasClearQuantity(group, row) && hasOtherEffect(group, place);
}

function isCache(group: RouteGroup, write: StateDifference): boolean {
  const { place, expires } = write.change;
  const { evidence, route } = group.facts;
  const isRefilled = isRecorded(group.facts, "roles")
    ? evidence.caches.includes(place)
    : expires && !mayHaveQuantity(group, write);
  if (!isRefilled) return false;
  // An "insert if missing" of business data also behaves like a cache,
  // so a row that never expires needs stricter conditions.
  if (!expires) return !promisesOnce(group) && !mayHaveQuantity(group, write);
  return route.startsWith("GET ") || hasOtherEffect(group, place);
}

function isRequestLog(group: RouteGroup, write: StateDifference): boolean {
  const { place } = write.change;
  const { ofEachRequest = [], route } = group.facts;
  if (senseOfTable(place) === "effect") return false;
  if (write.change.expires && group.facts.evidence.rateLimiters.includes(place)) return true;
  const { repeatLogs = {}, polled } = group.facts.evidence;
  const isUnread = group.facts.unread.includes(place) || writesOnce(group).every((one) => one.place !== place);
  if (repeatLogs[place] === "marked" && isUnread && !polled.includes(place) && hasOtherEffect(group, place))
    return true;
  const isCounter = write.column !== undefined && ofEachRequest.includes(siteOfDifference(write));
  // An expiring Redis key may hold a number and still be a request log, as a rate-limit counter is.
  const isRow = ofEachRequest.includes(place) && (write.change.expires || !hasClearQuantity(group, write));
  return (isCounter || isRow) && (route.startsWith("GET ") || hasOtherEffect(group, place));
}

/** Whether the request makes a lasting business write outside the table `besides`. */
function hasOtherEffect(group: RouteGroup, besides: string): boolean {
  const { ofEachRequest = [], evidence } = group.facts;
  const records = [besides, ...ofEachRequest, ...evidence.keyRecords];
  return writesOnce(group).some(({ place, expires }) => !expires && !records.includes(place));
}
