/**
 * Step 3 of the judge: the role of a table or column. It is an effect, unless an experiment shows another role, or the
 * snapshot lists it as a log. Only this folder reads names, and a name gives no role where a promise or a quantity is at stake.
 */

import type { RouteGroup } from "../../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../../model/run/state-changes.ts";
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

/** Undefined: it is an effect. `isOnce`: a request that promises "once" takes part. */
export function roleOf(group: RouteGroup, write: StateDifference, isOnce = promisesOnce(group)): Role | undefined {
  if (write.change.kind === "call") return undefined;
  const source = group.facts.evidence ? "experiment" : "name";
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

/** The role covers only the column of this write, and not its whole table. */
export function isColumnRole({ facts }: RouteGroup, write: StateDifference, { kind }: Role): boolean {
  const tables = kind === "request-log" ? facts.ofEachRequest : facts.snapshot?.logs;
  if (kind === "keys" || kind === "cache" || isListed(tables ?? [], { table: write.change.place })) return false;
  return tables !== undefined || !isNamedAsRecord(write.change.place);
}

/** For the repeat of a route that runs again. It does not pass anyway, so a log needs no line in the snapshot here. */
export function isRecord(group: RouteGroup, write: StateDifference): boolean {
  return roleOf(group, write) !== undefined || (!mayHaveQuantity(group, write) && looksLikeLog(group, write));
}

/** `tables.count` includes a count of tries only if it names the column. */
export function isCounted({ rules }: RouteGroup, write: StateDifference): boolean {
  return isListedIn(
    rules.count.filter((name) => !isBookkeeping(write.column ?? "") || name !== write.change.place),
    write,
  );
}

/** Its rows belong to one request or one job, so a small number there counts their tries. */
export function countsTries({ facts: { evidence } }: RouteGroup, { change, column = "" }: StateDifference) {
  if (evidence === undefined) return isBookkeeping(column) ? "job" : undefined;
  if (evidence.polled.includes(change.place)) return "job";
  return evidence.holdsKey.includes(change.place) ? "request" : undefined;
}

/** The table shows only that a request has come. */
export function isInbox({ facts: { evidence } }: RouteGroup, place: string): boolean {
  return isNamedAsRecord(place) || (evidence?.holdsKey.includes(place) ?? false);
}

function isKeyRecord(group: RouteGroup, write: StateDifference): boolean {
  const { place } = write.change;
  const { evidence } = group.facts;
  if (!(evidence ? evidence.keyRecords.includes(place) : senseOfTable(place) === "keys")) return false;
  // Its stored response has the amounts of other tables.
  const cells = Object.fromEntries(Object.entries(write.change.cells).filter(([column]) => !column.includes("/")));
  const row = { change: { ...write.change, cells }, side: "extra" } as const;
  return !hasClearQuantity(group, row) && hasOtherEffect(group, place);
}

function isCache(group: RouteGroup, write: StateDifference): boolean {
  const { place, expires } = write.change;
  const { evidence, route } = group.facts;
  if (!(evidence ? evidence.caches.includes(place) : expires && !mayHaveQuantity(group, write))) return false;
  // A request that makes its row only if it is missing passes the experiment too.
  if (!expires) return !promisesOnce(group) && !mayHaveQuantity(group, write);
  return route.startsWith("GET ") || hasOtherEffect(group, place);
}

function isRequestLog(group: RouteGroup, write: StateDifference): boolean {
  const { place } = write.change;
  const { ofEachRequest = [], route } = group.facts;
  if (senseOfTable(place) === "effect") return false;
  const isCounter = write.column !== undefined && ofEachRequest.includes(siteOfDifference(write));
  // A count of calls begins as a new key of Redis.
  const isRow = ofEachRequest.includes(place) && (write.change.expires || !hasClearQuantity(group, write));
  return (isCounter || isRow) && (route.startsWith("GET ") || hasOtherEffect(group, place));
}

/** Another write shows what the request did. */
function hasOtherEffect(group: RouteGroup, besides: string): boolean {
  const { ofEachRequest = [], evidence } = group.facts;
  const records = [besides, ...ofEachRequest, ...(evidence?.keyRecords ?? [])];
  return writesOnce(group).some(({ place, expires }) => !expires && !records.includes(place));
}
