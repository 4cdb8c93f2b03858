/** Which sums stand for effects. Each try may add to a log, a cache, or a record of keys. */

import { namedAmountsIn } from "../../journeys/judge/roles/names.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { isRecordTable, senseOfColumn, senseOfTable } from "../../model/run/usual-names.ts";
import { isListed } from "../../model/run/writes.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { JourneyStep } from "./journey.ts";
import type { Site } from "./sums.ts";

interface Known {
  readonly file: Pick<TargetFile, "tables">;
  readonly changes: readonly StateChange[];
  readonly steps: readonly JourneyStep[];
}

export function isEffect(site: Site, { file: { tables }, changes, steps }: Known): boolean {
  const { kind, place, column = "" } = site;
  if (isNamedIn(tables?.ignore, site)) return false;
  if (kind === "calls") return true;
  const own = changes.filter((one) => one.place === place);
  const sense = senseOfColumn(column);
  // Any other number of a new row may be a time or a position, and the row itself is counted.
  const isMoved = sense === "none" && own.some(({ was }) => Number.isFinite(Number(was?.[column] ?? Number.NaN)));
  if (kind === "amount" && sense !== "quantity" && !isMoved) return tables?.count?.includes(site.name) ?? false;
  if (isNamedIn(tables?.count, site)) return true;
  if (own.some(({ expires }) => expires) || steps.some((step) => isOfEachTry(step, place))) return false;
  if (!isRecordTable(place) || (kind === "amount" && sense === "quantity")) return true;
  return kind === "amount" ? isMoved : kind === "rows" && own.some(hasAmount);
}

/** A name must not hide a priced row. The amounts inside a document may be those of a stored response. */
function hasAmount(change: StateChange): boolean {
  return change.kind === "insert" && namedAmountsIn(change, {}).some((column) => !column.includes("/"));
}

export function isNamedIn(names: readonly string[] | undefined, { place, column }: Site): boolean {
  return isListed(names ?? [], { table: place, ...(column !== undefined && { column }) });
}

/** A repeat adds a row there, although it leaves out other writes of the first request. */
function isOfEachTry({ repeat, isOnce, places }: JourneyStep, place: string): boolean {
  if (!isOnce || !repeat?.adds.has(place) || senseOfTable(place) !== "maybe-log") return false;
  return places.some((one) => ![...repeat.adds.keys()].some((site) => site.startsWith(one)));
}
