/**
 * Connects the search for limits to the database. It finds the stored numbers that two racing requests use, such as a
 * stock, and writes the edits that bring those numbers to a limit.
 */

import { Failure } from "../../../../core/fail.ts";
import { grouped } from "../../../../core/grouped.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Baseline, Start } from "../../../play/baselines/baselines.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { type ChangedRow, type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { conflictFactsOf } from "../../columns/races/pairs.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { isCounted, isTotalled, mayCheck, mayMiss, mayReadNumbers } from "./checks.ts";
import { type Offsets, OWN_ROWS } from "./limit-probe.ts";
import { addsUncopiedRows, type Changes, type Move, movesOf } from "./moves.ts";
import { remaindersOf } from "./remainders.ts";
import { ownersOf } from "./row-copies.ts";
import { editOf, type StoredNumbers } from "./stored-edits.ts";
import { isLength } from "./stored-lists.ts";
import { counterOf, grainOf, quotasOf, REACH, readColumnsOf } from "./stored-parameters.ts";

/** Two requests that each succeed alone from the same checkpoint. */
export interface Two {
  readonly members: readonly [string, string];
  readonly from: Start;
}

export type Stored = ReturnType<typeof storedIn>;

/** The rows that one run has written, and the statements that it has executed. */
type Played = Pick<Baseline["play"], "base" | "rows"> & Pick<Baseline, "points">;

/**
 * A request may insert into a table that it never reads, and a database trigger may still enforce a limit there.
 * So the search for limits covers such tables too, but only if the request inserts into at most this many.
 */
const UNREAD_TABLES = 2;

export async function storedOf(route: JourneyRoute, two: Two): Promise<Stored> {
  const { members, from } = two;
  const playOf = async (sequence: readonly string[]) => {
    const { play, points, trial } = await route.baselines.of(sequence, from);
    return { base: play.base, rows: play.rows, points, responses: trial.end.responses };
  };
  const [ours, theirs, both] = [await playOf([members[0]]), await playOf([members[1]]), await playOf(members)];
  return storedIn(route, two, {
    ours,
    theirs,
    both,
    hasHeadroom: both.responses.every(({ reading }) => reading === "success"),
  });
}

export function storedIn(
  route: JourneyRoute,
  { members, from }: Two,
  { ours, theirs, both, hasHeadroom }: Record<"ours" | "theirs" | "both", Played> & { readonly hasHeadroom: boolean },
) {
  const { isEffect } = conflictFactsOf(route);
  const rowsIn = ({ rows }: Played) =>
    rows.filter(({ place, table }) => isEffect(place) && !table.dependency && !table.isOwnQueue);
  const { base } = ours;
  const checkpoints = [base, ...route.all.map(({ settled }) => settled)];
  const changes: Changes = {
    ours: rowsIn(ours),
    theirs: rowsIn(theirs),
    both: hasHeadroom ? rowsIn(both) : undefined,
    atMs: base.atMs,
    storeOf: (place) =>
      Math.max(...checkpoints.map(({ states }) => states.findIndex(({ tables }) => tables.has(place)))),
  };
  const mirrored = { ...changes, ours: changes.theirs, theirs: changes.ours };
  const effectsIn = (some: Changes) => movesOf(some).filter(({ row, column }) => isEffect(row.place, column));
  // Ignore the statements by which a background job polls its queue. They look for work, and check no limit.
  const stepsOf = ({ points }: Played) =>
    points.filter(({ at, tables }) => !at.isLate || !tables.some((table) => route.target.polls.reads(table)));
  const [all, steps, tables] = [effectsIn(changes), stepsOf(theirs), tablesIn(base)];
  const checked = all.filter((move) => mayCheck(steps, move, changes));
  const checkedByUs = effectsIn(mirrored).filter((move) => mayCheck(stepsOf(ours), move, mirrored));
  const requests = members.map((name) => route.requests.named(name));
  const sent = requests.flatMap(({ request }) => [...fieldsOf(request).values(), ...request.path.split(/[/?&=]/)]);
  const read = [...tables].filter(
    ([place, { dependency }]) => !dependency && isEffect(place) && mayReadNumbers(steps, place),
  );
  const numbers: StoredNumbers = {
    changes,
    moves: all.filter((move) => checked.includes(move) || checked.every(({ id }) => id !== move.id)),
    read: readColumnsOf(new Map(read), changes, sent),
    remainders: remaindersOf(
      changes.ours.filter((row) => mayMiss(steps, row)),
      changes,
      tables,
    ),
    grain: grainOf(checked, checkedByUs),
    isOneRoute: requests[0]?.route === requests[1]?.route,
  };
  // A limit can be exceeded in a race only if each request reads what the other one changes. If only one of them reads,
  // the result always equals that of sending them one after the other, so there is nothing to test.
  return { numbers, tables, steps, hasHeadroom, members, from, checked: checkedByUs.length > 0 ? checked : [] };
}

/** Whether there may be a limit that needs no shared counter: a minimum (the last admin), or a stored quota. */
export function hasOtherLimits({ numbers }: Stored): boolean {
  return Boolean(numbers.remainders?.length) || (addsUncopiedRows(numbers.changes) && numbers.read.length > 0);
}

/** Lists the counts and sums of the tables that the request inserts into but never reads. Job queues are left out. */
export function unreadMoves({ target }: JourneyRoute, { numbers, checked }: Stored): readonly Move[] {
  const unread = numbers.moves.filter(
    ({ row: { place, before } }) =>
      !before && checked.every(({ row }) => row.place !== place) && !target.polls.reads(baseNameOf(place)),
  );
  return new Set(unread.map(({ row }) => row.place)).size > UNREAD_TABLES ? [] : unread;
}

export function parametersOf(
  route: JourneyRoute,
  stored: Stored,
  moves: readonly Move[],
  levels: ReadonlyMap<string, number[]>,
) {
  const { numbers, tables, steps, checked } = stored;
  const counters = [...grouped(moves, ({ id }) => id)].map(([id, some]) => ({
    ...counterOf(some, numbers, { tables, isTotalled: isTotalled(steps, some[0]), learned: levels.get(id) ?? [] }),
    isRead: some[0].kind === "count" && checked.includes(some[0]),
    hasOtherOwner: some.some(
      (one) =>
        one.kind !== "cell" && checked.includes(one) && Object.keys(ownersOf(one.row, numbers.changes)).length > 0,
    ),
    isRefilled: isRefilled(route, some[0], stored),
  }));
  const hasCount = checked.some(({ kind, column }) => kind === "count" || isLength(column));
  const remainders = numbers.remainders?.map(({ id, row, others }) => ({
    id,
    reach: Math.min(others.length, REACH.countedRows),
    hasMore: others.length > REACH.countedRows,
    isTotalled: isCounted(steps, row),
  }));
  return {
    counters,
    remainders,
    quotas: hasCount || addsUncopiedRows(numbers.changes) ? quotasOf(numbers, tables) : [],
  };
}

/**
 * Whether a recorded request moves this number in the opposite direction, as a deposit does for a balance.
 * That request must change no other number that the two racing requests read.
 */
function isRefilled({ all }: JourneyRoute, { kind, row, column, step }: Move, { numbers, checked }: Stored): boolean {
  const others = numbers.read.filter((one) => one.place !== row.place || one.column !== column);
  const isApart = ({ place, cells }: (typeof all)[number]["changes"][number]): boolean =>
    others.every((one) => one.place !== place || !(one.column in cells)) &&
    checked.every((one) => one.kind === "cell" || one.row.place !== place);
  const refills = all.filter(({ changes }) =>
    changes.some(
      ({ place, cells, was }) => place === row.place && (Number(cells[column]) - Number(was?.[column])) * step < 0,
    ),
  );
  return kind === "cell" && refills.some(({ changes }) => changes.every(isApart));
}

/**
 * Writes an edit to the stores, and returns whether that worked. To add rows without changing their sum, an edit adds
 * an extra row with a negative amount. If a constraint rejects that row, this function tries again without the row.
 */
export async function writeEdit(target: RestorableTarget, numbers: StoredNumbers, offsets: Offsets): Promise<boolean> {
  if (await isWritten(target, editOf(numbers, offsets).apply)) return true;
  const keepsSum = numbers.moves.some(({ kind, id }) => kind === "sum" && offsets[id] === 0);
  const turned = Object.fromEntries(Object.entries(offsets).filter(([, offset]) => offset !== 0));
  return keepsSum && isWritten(target, editOf(numbers, turned).apply);
}

/** Applies an edit, and checks that it is stored. A store may silently skip new rows, which would hide a limit. */
async function isWritten(target: RestorableTarget, apply: (now: Checkpoint) => Checkpoint): Promise<boolean> {
  let added: readonly ChangedRow[] = [];
  const change = (now: Checkpoint): Checkpoint => {
    const wanted = apply(now);
    added = changedRows(now, wanted).filter(({ before }) => !before);
    return wanted;
  };
  if (!(await target.state.edit(change))) return false;
  const tables = tablesIn(await target.state.checkpoint());
  return added.every(({ place, table }) => (tables.get(place)?.rows.size ?? 0) >= table.rows.size);
}

/**
 * Edits the stored data to reach a limit, such as a stock of 1, and returns a checkpoint of that state.
 * Throws if `offsets`, which may come from a saved trial, no longer fits the stored data.
 */
export async function editedState(
  { target, plays, name }: JourneyRoute,
  { numbers, from }: Stored,
  offsets: Offsets,
): Promise<Checkpoint> {
  const known = [OWN_ROWS, ...[...numbers.moves, ...numbers.read, ...(numbers.remainders ?? [])].map(({ id }) => id)];
  await plays.begin(sequenceTrial("clean", [], from));
  const isKnown = Object.keys(offsets).every((id) => offsets[id] === 0 || known.includes(id));
  if (isKnown && (await writeEdit(target, numbers, offsets))) return target.state.checkpoint();
  throw new Failure("usage", `the limit of ${name} is no longer stored as it was: run all of it again`);
}
