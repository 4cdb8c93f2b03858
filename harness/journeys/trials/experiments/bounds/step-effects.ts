/** Reads what a request has done: the amounts and calls that it booked, and the states that it changed. */

import { remembered } from "../../../../core/remembered.ts";
import { rounded } from "../../../../core/rounded.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import type { EffectPattern } from "../../../../model/run/effect-bound.ts";
import type { Booking } from "../../../../model/run/object-states.ts";
import type { RouteGroup } from "../../../../model/run/route-group.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { differencesBetween, isNumeric } from "../../../../model/run/state-changes.ts";
import { isNamedAsQuantity, isRecordTable } from "../../../../model/run/usual-names.ts";
import { isListed } from "../../../../model/run/writes.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export interface Move extends Booking {
  readonly pattern: EffectPattern;
  /** For a number of an existing row: its new value. */
  readonly now?: number;
}

export interface StepEffects {
  /** The changes without those of logs, caches, and keys. */
  readonly changes: readonly StateChange[];
  readonly moves: readonly Move[];
  readonly cellChanges: readonly CellChange[];
}

export interface CellChange {
  readonly place: string;
  readonly row: string | undefined;
  readonly column: string;
  readonly from: string | null;
  readonly to: string | null;
}

/** A word, a flag, a small code, or a time of today. The history has other texts as hashes in brackets. */
const STATE_VALUE = /^([a-z][\w .-]*|-?\d{1,2}|<today>)$/i;

const known = new WeakMap<JourneyRequest, StepEffects>();

/** `sent` is a copy of `recorded`. The result is the same for each `route` of the recording. */
export function effectsOf(route: JourneyRoute, recorded: JourneyRequest, sent = recorded): StepEffects {
  return remembered(known, sent, () => read(route, recorded, sent, true));
}

/** Also counts the tables that the snapshot lists as logs. `init` has saved the states before it made that list. */
export function hasAnyMove(route: JourneyRoute, recorded: JourneyRequest, sent: JourneyRequest): boolean {
  return read(route, recorded, sent, false).moves.length > 0;
}

export function isSameCell(one: CellChange, other: CellChange): boolean {
  return one.place === other.place && one.row === other.row && one.column === other.column;
}

export function stateInWords({ place, column }: CellChange, value: string | null): string {
  return `${place}.${column} is ${value === null ? "empty" : value === "<today>" ? "set" : `\`${value}\``}`;
}

function read(route: JourneyRoute, recorded: JourneyRequest, sent: JourneyRequest, skipsLogs: boolean): StepEffects {
  const group = groupOf(route, recorded);
  const { keyRecords = [], caches = [], rateLimiters = [], holdsKey = [] } = group.facts.evidence ?? {};
  const { ofEachRequest = [], snapshot, varying } = group.facts;
  const records = [
    ...keyRecords,
    ...caches,
    ...rateLimiters,
    ...ofEachRequest,
    ...((skipsLogs && snapshot?.logs) || []),
  ];
  // A name counts only for new and deleted rows without a booking. An object may live in a table such as `limits`.
  const isNamedRecord = (one: StateChange): boolean =>
    one.kind !== "update" && isRecordTable(one.place) && route.run.judge.bookingsIn(group, [one]).length === 0;
  const isRecord = (one: StateChange): boolean =>
    one.kind !== "call" && (records.includes(one.place) || isNamedRecord(one));
  const compared = sent.changes.filter(({ place }) => !isListed(group.rules.ignore, { table: place }));
  const isOnlyWork = recorded.changes.every(isRecord);
  const work = compared.filter((one) => isOnlyWork || !isRecord(one));
  const moves = [...route.run.judge.bookingsIn(group, work), ...unitsIn(route, work)].flatMap((pattern, at, all) => {
    const isFirst = all.findIndex((one) => one.place === pattern.place && one.column === pattern.column) === at;
    return pattern.column === undefined ? newBooking(pattern, sent) : isFirst ? changedSums(pattern, sent) : [];
  });
  const cellChanges = differencesBetween(work, [], varying).flatMap((one) => {
    const { place, row, kind, expires } = one.change;
    if (one.side !== "other" || kind !== "update" || expires) return [];
    const { column, actual: to, expected: from } = one;
    const isSum = moves.some(({ site }) => site === `${place}.${column}`) || isIncrement(sent, column);
    const isOfRecord = records.includes(`${place}.${column}`) || isListed(group.rules.ignore, { table: place, column });
    const isState = [from, to].every((value) => value === null || isStateValue(sent, value));
    return isState && !isSum && !isOfRecord ? { place, row, column, from, to } : [];
  });
  const storesKey = ({ place, kind }: StateChange): boolean => kind === "insert" && holdsKey.includes(place);
  const isIdle =
    moves.length === 0 &&
    work.every((one) => one.kind === "call" || storesKey(one)) &&
    recorded.changes.some((one) => !isRecord(one) && !storesKey(one));
  return { changes: isIdle || (isOnlyWork && moves.length + cellChanges.length === 0) ? [] : work, moves, cellChanges };
}

/** A number that grows by one counts requests, unless a request also lowers it, as it does a stock. */
function unitsIn({ all }: JourneyRoute, changes: readonly StateChange[]): readonly EffectPattern[] {
  const stepOf = ({ cells, was = {} }: StateChange, column: string): number =>
    Number(cells[column] ?? NaN) - Number(was[column]);
  const isLowered = (place: string, column: string): boolean =>
    all.some((one) => one.changes.some((change) => change.place === place && stepOf(change, column) < 0));
  return changes.flatMap((change) =>
    Object.keys(change.was ?? {}).flatMap((column) =>
      stepOf(change, column) === 1 && isLowered(change.place, column) ? { place: change.place, column } : [],
    ),
  );
}

/** The judge knows a request by the baseline of its route. Here the recording stands for that baseline. */
function groupOf({ run, baselines, target }: JourneyRoute, { name, route, changes }: JourneyRequest): RouteGroup {
  const group = run.record();
  const trials = baselines.trials.slice(0, 1).map((one) => ({ ...one, sent: [name], end: { ...one.end, changes } }));
  const { varying } = target.noise;
  const own = { route, varying, onceBy: { [name]: "owner" as const }, firstCalls: [], unread: [] };
  return { ...group, name, trials, facts: { ...group.facts, ...own } };
}

function newBooking(pattern: EffectPattern, sent: JourneyRequest): Move {
  const { place, cells = {} } = pattern;
  const numbers = Object.entries(cells).filter(([, value]) => isNumeric(value) && !isSpreadId(sent.settled, value));
  const [column, value] = numbers.find(([, one]) => sends(sent, Number(one))) ?? numbers[0] ?? [];
  const isCall = sent.changes.some((one) => one.place === place && one.kind === "call");
  return {
    pattern,
    site: isCall || column === undefined ? place : `${place}.${column}`,
    ...(column !== undefined && { amount: Number(value) }),
    ...(isCall && { isCall }),
  };
}

/** A small number that a statement sets, and that no request sends, is the code of a state. */
function changedSums(pattern: EffectPattern, sent: JourneyRequest): readonly Move[] {
  const { place, column = "" } = pattern;
  const site = `${place}.${column}`;
  return sent.changes.flatMap(({ place: table, cells, was }): Move | [] => {
    if (table !== place || was === undefined || !(column in cells)) return [];
    if (!isNumeric(cells[column]) || Number.isNaN(Number(was[column]))) return { pattern, site };
    const [now, amount] = [Number(cells[column]), rounded(Number(cells[column]) - Number(was[column]))];
    const isSmall = [cells[column], was[column]].every((value) => isStateValue(sent, value ?? "0"));
    const isSum = !isSmall || isIncrement(sent, column) || isNamedAsQuantity(column) || sends(sent, amount);
    return isSum ? { pattern, site, amount, now } : [];
  });
}

/**
 * Whether a value looks like a state, such as `paid` or a small code, and not like an amount.
 * The id of another row counts as a state too, such as the driver who is assigned to a ride.
 */
function isStateValue({ before, settled }: JourneyRequest, value: string): boolean {
  return STATE_VALUE.test(value) || isSpreadId(before, value) || isSpreadId(settled, value);
}

function sends({ request }: JourneyRequest, amount: number): boolean {
  const size = Math.abs(amount);
  return size > 1 && [...fieldsOf(request).values()].some((value) => Number(value) === size);
}

function isIncrement({ steps }: JourneyRequest, column: string): boolean {
  return steps.some(({ at }) =>
    [...(at.statement?.name ?? "").matchAll(/(\w+) ?= ?\(?(?:\w+\.)*\1 ?[+-]/g)].some(
      ([, name]) => name === column.toLowerCase(),
    ),
  );
}
