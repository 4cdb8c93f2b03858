/**
 * Finds the points in a finished interleaving at which another statement could have run first. Each point starts a new
 * branch of the search.
 */
import type { Side } from "../../model/run/interleaving.ts";
import { conflicts, isPlainRead } from "./access.ts";
import { idOf, type MadeMove, type Move, type MoveId } from "./move.ts";
import { MirroredTrace, type Traced } from "./trace.ts";

export interface Cost {
  /** How often the scheduler switches away from a request that could have continued. */
  readonly switches: number;
  /** How often a statement runs before an earlier one that the same request sent in parallel. */
  readonly reorderings: number;
}

/**
 * A node in the search for interleavings: a state, the request (`side`) that ran the last statement, and the cost so
 * far.
 */
export interface Visit extends Cost {
  readonly state: number;
  readonly side: Side;
}

export interface Branch extends Visit {
  /** The statements of the original interleaving. The branch repeats the first `index` of them, and then runs `id`. */
  readonly ids: readonly MoveId[];
  readonly index: number;
  readonly id: MoveId;
  readonly taken: Move;
  readonly delayed: Move;
  /**
   * Whether changing to the other request costs no switch, because the last request cannot continue or none has begun.
   */
  readonly isFree: boolean;
  /** Whether the request of the delayed move has other statements in flight. */
  readonly isParallel: boolean;
  /**
   * The priority, lowest first. It is 0 between a read and a write of one table, 1 before another write or a commit,
   * and 2 before a read.
   */
  readonly urgency: number;
}

/**
 * An ORM loads the relations of a row with many parallel reads. A reordering among more than this many reads costs
 * twice as much.
 */
const FEW_READS = 3;

/** `from` is the number of planned moves. The scheduler chose the later moves without adding to `cost`. */
export function branchesOf(
  moves: readonly MadeMove[],
  from: number,
  cost: Cost,
  isMirrored: boolean,
): { readonly visits: readonly Visit[]; readonly branches: readonly Branch[] } {
  const trace = new MirroredTrace(isMirrored);
  const points = pointsOf(moves);
  const ids = points.map(({ made, ready }) => idOf(made, ready));
  const read = [new Set<string>(), new Set<string>()] as const;
  const visits: Visit[] = [];
  const branches: Branch[] = [];
  for (const [index, { made, ready }] of points.entries()) {
    const { side, polling, writes, access, woken } = made;
    const isParallel = ready.some((one) => one !== made && one.side === side);
    const urgency = writes.some((table) => read[side].has(table)) ? 0 : isPlainRead(access) ? 2 : 1;
    const others = index < from ? [] : ready.filter((one) => one !== made && one.side !== polling);
    for (const other of others) {
      const id = idOf(other, ready);
      const isSwitch = other.side !== side && moves[index - 1]?.side === side;
      branches.push({
        ...{ ids, index, id, taken: other, delayed: made, isParallel, urgency },
        isFree: other.side !== side && !isSwitch,
        ...trace.after(id, earlier(moves, index, other)),
        switches: cost.switches + Number(isSwitch),
        reorderings: cost.reorderings + reorderingsOf(other, ready, points[other.since]?.ready ?? ready),
      });
    }
    const id = ids[index] ?? "";
    if (index >= from - 1)
      visits.push({ ...trace.after(id, made), switches: cost.switches, reorderings: cost.reorderings });
    trace.add(id, made);
    for (const one of woken) trace.add(`${one.side}-${one.name} woken`, one);
    for (const table of access.reads) read[side].add(table);
  }
  return { visits, branches };
}

/**
 * Predicts a move at the earlier position `index`. Its result stays the same unless it overtakes a conflicting move.
 */
function earlier(moves: readonly MadeMove[], index: number, move: MadeMove): Traced {
  const { access, possibleAccess = access, isEmpty } = move;
  if (possibleAccess === access && !isEmpty) return move;
  const position = moves.indexOf(move);
  const overtaken = moves.slice(index, position).flatMap((one) => [one, ...one.woken]);
  return overtaken.some((one) => conflicts(one.access, access))
    ? { ...move, access: possibleAccess, isEmpty: false }
    : move;
}

/** `group` has the moves that were ready when this move arrived. */
function reorderingsOf(move: Move, ready: readonly Move[], group: readonly Move[]): number {
  const overtaken = ready.slice(0, ready.indexOf(move)).filter(({ side }) => side === move.side);
  if (overtaken.length === 0) return 0;
  const isAmongReads = [move, ...overtaken].every(({ access }) => isPlainRead(access));
  return isAmongReads && group.filter(({ side }) => side === move.side).length > FEW_READS ? 2 : 1;
}

export function idsOf(moves: readonly MadeMove[]): readonly MoveId[] {
  return pointsOf(moves).map(({ made, ready }) => idOf(made, ready));
}

/** Returns which request continued at each point where both could. */
export function sidesOf(moves: readonly MadeMove[]): readonly Side[] {
  return pointsOf(moves)
    .filter(({ made, ready }) => made.polling === null && ready.some(({ side }) => side !== made.side))
    .map(({ made }) => made.side);
}

export function switchesIn(moves: readonly MadeMove[]): number {
  return pointsOf(moves).filter(({ made, ready }, index) => {
    const last = moves[index - 1]?.side;
    return last !== made.side && last !== made.polling && ready.some(({ side }) => side === last);
  }).length;
}

/** Pairs each move with all moves that were possible at that point, in the order in which they were made. */
function pointsOf(
  moves: readonly MadeMove[],
): readonly { readonly made: MadeMove; readonly ready: readonly MadeMove[] }[] {
  const points = moves.map((made) => ({ made, ready: [] as MadeMove[] }));
  for (const [index, move] of moves.entries()) {
    for (let at = move.since; at <= index; at += 1) points[at]?.ready.push(move);
  }
  return points;
}
