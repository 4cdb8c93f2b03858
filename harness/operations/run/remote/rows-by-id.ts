/**
 * Matches list rows to operations when no request field can carry a marker. A row belongs to the response with its id,
 * or to the request with its key. Any other row with the request's values is a "twin": a hidden duplicate, or another
 * client's object. A request whose responses had no id explains one twin. A further twin counts as a duplicate only if
 * the run sends a unique amount.
 */

import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import { valueAt } from "../../../core/json.ts";
import { type Leaf, leavesOf } from "../../../core/leaves.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import type { Reading } from "../../../service/stores/reading.ts";
import { textOf } from "../../probes/probe-rows.ts";
import { idIn } from "./created.ts";
import { hasRival, type Write } from "./meter.ts";

export interface Likeness {
  readonly id: { readonly inResponse: string; readonly inRow: string };
  /** The fields of a list row whose values were copied from the request. */
  readonly echoed: readonly Leaf[];
  /** The amount that only this run sends, and its pointer in a row. */
  readonly tag?: Leaf;
  /** The pointer to the key in a row. If rows show the key, there are no twins. */
  readonly keyAt?: string;
}

type Owned = { operation: string | undefined };

/** How far the run's unique amount is below the user's amount. A run also sends amounts close to its unique one. */
export const TAG_DISTANCE = { least: 5, most: 95 };
/** The number of rows that concurrent scenarios may create between a row and its duplicate. */
const NEAR_ROWS = 12;

/**
 * `traffic` holds the requests of a load or a benchmark. Only their operations are judged, so twins are assigned only
 * to them.
 */
export function rowsById(
  listed: readonly unknown[],
  metered: readonly Write[],
  likeness: Likeness,
  traffic: readonly Write[] = [],
): Reading {
  const writes = [...metered, ...traffic];
  const { id, echoed, tag, keyAt } = likeness;
  const ownerBy = (textIn: (write: Write) => string | null) =>
    new Map(writes.toReversed().flatMap((one) => (textIn(one) ? [[textIn(one), one.attempt.reference] as const] : [])));
  const [byId, byKey] = [ownerBy((one) => idIn(one, id.inResponse)), ownerBy(({ attempt }) => attempt.key)];
  const all = listed.map((row) => {
    const rowId = textOf(valueAt(row, id.inRow));
    return { row, id: rowId, operation: byId.get(rowId) ?? (keyAt && byKey.get(textOf(valueAt(row, keyAt)))) };
  });
  const byOperation = grouped(writes, ({ attempt }) => attempt.reference);
  const recent = sinceFirst(all, [...byOperation.keys()]);
  const others = keyAt ? [] : recent.filter(({ operation }) => !operation);
  const twins = others.filter(({ row }) => echoed.every(({ pointer, value }) => valueAt(row, pointer) === value));
  const nameless = [...grouped(writes, ({ attempt }) => attempt.operation).values()].filter(
    (own) => own.some(mayHaveCreated) && own.every((one) => idIn(one, id.inResponse) === ""),
  );
  giveToNameless(twins, recent, nameless, [...byOperation.keys()]);
  const unexplained = twins.filter(({ operation }) => !operation);
  const isOwnAmount = tag !== undefined && !others.some(({ row }) => isNear(valueAt(row, tag.pointer), tag));
  const judged = traffic.length > 0 ? grouped(traffic, ({ attempt }) => attempt.reference) : byOperation;
  if (isOwnAmount) giveToNeighbours(unexplained, recent, judged);
  const open = twins.filter(({ operation }) => !operation).length;
  const partial = `the list has ${counted(open, "new row")} with the values of the request and an id that no response had. They may be duplicates, or objects of other clients: write \${operation} into a field of --body that the list shows`;
  const rows = all.flatMap((one) => (one.operation ? { operation: one.operation, id: one.id } : []));
  return { columns: ["operation", "id"], rows, ...(open > 0 && { partial }) };
}

/**
 * Gives one twin to each operation that never learned its id, as after a response that the run dropped itself. It gets
 * the twin nearest to the rows of the operations sent before it. Operations that got a response choose first, because
 * only their rows must exist. `sent` has all markers in the order of their first requests.
 */
function giveToNameless(
  twins: readonly Owned[],
  rows: readonly Owned[],
  nameless: readonly (readonly [Write, ...Write[]])[],
  sent: readonly string[],
): void {
  const turns = new Map(sent.map((reference, turn) => [reference, turn]));
  const turnOf = (reference = ""): number => turns.get(reference) ?? Infinity;
  const rankOf = (own: readonly Write[]): number => (own.every(isOpen) ? 2 : own.some(isOpen) ? 0 : 1);
  const free = new Map(twins.map((twin) => [twin, rows.indexOf(twin)]));
  for (const [{ attempt }] of nameless.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    if (free.size === 0) return;
    const place = rows.findLastIndex(({ operation }) => turnOf(operation) < turnOf(attempt.reference)) + 1;
    const [twin] = [...free].reduce((one, other) =>
      Math.abs(other[1] - place) < Math.abs(one[1] - place) ? other : one,
    );
    twin.operation = attempt.reference;
    free.delete(twin);
  }
}

/**
 * Assigns each twin to the nearest row whose operation sent a duplicate. Operations that began with a race or a lost
 * response are preferred.
 */
function giveToNeighbours(
  twins: readonly Owned[],
  rows: readonly Owned[],
  writes: ReadonlyMap<string, readonly Write[]>,
): void {
  const named = rows.flatMap(({ operation = "" }, at) => {
    const [first, ...later] = writes.get(operation) ?? [];
    return first ? { operation, at, spare: later.length, isSuspect: isOpen(first) || hasRival(first, later) } : [];
  });
  for (const twin of twins) {
    // Subtract 0.5, so that the earlier of two equally near rows is chosen as the original.
    const place = rows.indexOf(twin) - 0.5;
    const distanceOf = ({ at, isSuspect }: (typeof named)[number]) =>
      Math.abs(place - at) + (isSuspect ? 0 : NEAR_ROWS);
    const [nearest] = named.filter(({ spare }) => spare > 0).sort((one, other) => distanceOf(one) - distanceOf(other));
    twin.operation = nearest?.operation;
    if (nearest) nearest.spare -= 1;
  }
}

/** Finds the fields of a row that have the same name and value as a field of the request. */
export function echoedIn(row: unknown, request: unknown, idAt: string): readonly Leaf[] {
  const sent = new Set(leavesOf(request).map(({ pointer, value }) => `${pointer.split("/").at(-1)} ${value}`));
  return leavesOf(row).filter(
    ({ pointer, value }) => pointer !== idAt && sent.has(`${pointer.split("/").at(-1)} ${value}`),
  );
}

/** The rows from this run's first row on, oldest first. `operations` must be in the order in which they were sent. */
function sinceFirst<Row extends Owned>(rows: Row[], operations: readonly string[]): Row[] {
  const own = rows.flatMap(({ operation }) => operation || []);
  const sorted = operations.indexOf(own[0] ?? "") > operations.indexOf(own.at(-1) ?? "") ? rows.toReversed() : rows;
  return own.length === 0 ? [] : sorted.slice(sorted.findIndex(({ operation }) => operation));
}

function mayHaveCreated(write: Write): boolean {
  return isOpen(write) || (write.outcome?.kind === "responded" && learnedStatus(write.outcome) < 400);
}

/** Whether the request ended without saying what it did. */
function isOpen({ outcome }: Write): boolean {
  return outcome?.kind !== "responded" || learnedStatus(outcome) >= 500;
}

/** Whether an amount is so close to this run's unique amount that another client could also send that one. */
function isNear(value: unknown, tag: Leaf): boolean {
  const below = Number(tag.value) - Number(value);
  return below !== 0 && below > 2 - TAG_DISTANCE.least && below < TAG_DISTANCE.most;
}
