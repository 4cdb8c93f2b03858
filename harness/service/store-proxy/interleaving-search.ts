/**
 * Enumerates the interleavings of two requests, those with the fewest switches between the requests first. Two rules
 * prune equivalent interleavings: each state is explored only once, and a statement is delayed only if it conflicts
 * with a known statement of the other request.
 */
import { conflicts, Footprint, isPlainRead } from "./access.ts";
import { type Branch, branchesOf, type Cost, type Visit } from "./branches.ts";
import { type MadeMove, type Move, type MoveId, otherSide } from "./move.ts";

export interface Interleaving extends Cost {
  /**
   * The statements to release first, in order. After them, the scheduler avoids further switches between the requests.
   */
  readonly plan: readonly MoveId[];
}

/**
 * How the search uses the fact that two requests are equal. `at-start` always lets the same request begin. `everywhere`
 * also merges states that differ only by swapping the requests. That saves work if either request can win. It adds work
 * if the second request always stops early, because all tables of the first then count as conflicts.
 */
export type Symmetry = "none" | "at-start" | "everywhere";

interface Queued {
  readonly branch: Branch;
  /** Lower ranks run first. */
  readonly rank: number;
}

const FIRST: Interleaving = { plan: [], switches: 0, reorderings: 0 };
const URGENCIES = 3;

export class InterleavingSearch {
  readonly #symmetry: Symmetry;
  readonly #footprints: readonly [Footprint, Footprint];
  #first: Interleaving | null = FIRST;
  #hasRepeatedFirst = false;
  #queue: Queued[] = [];
  /**
   * Postponed branches, whose delayed statement has no known conflict. They are queued if a later interleaving reveals
   * one.
   */
  #dormant: Branch[] = [];
  readonly #visited = new Map<number, Visit[]>();
  readonly #planned = new Map<number, Visit[]>();
  /**
   * Counts the branches that delay each statement. Repeats get a lower priority, so that a loop of 200 inserts cannot
   * fill the front of the queue.
   */
  readonly #places = new Map<string, number>();

  constructor(symmetry: Symmetry) {
    this.#symmetry = symmetry;
    const first = new Footprint();
    this.#footprints = [first, symmetry === "everywhere" ? first : new Footprint()];
  }

  /** Returns null if all interleavings have been run. */
  next(): Interleaving | null {
    const first = this.#first;
    this.#first = null;
    if (first !== null) return first;
    const branch = this.#queue.shift()?.branch;
    if (branch === undefined) return null;
    const { ids, index, id, switches, reorderings } = branch;
    return { plan: [...ids.slice(0, index), id], switches, reorderings };
  }

  /** Records the moves of an interleaving that was run. `planned` is the number of moves that came from its plan. */
  learn(interleaving: Interleaving, moves: readonly MadeMove[], planned = interleaving.plan.length): void {
    for (const { side, footprint } of moves) this.#footprints[side].add(footprint);
    const { visits, branches } = branchesOf(moves, planned, interleaving, this.#symmetry === "everywhere");
    if (interleaving === FIRST && !this.#hasRepeatedFirst && branches.some((one) => this.#isWasted(one))) {
      // Repeat the first interleaving. The scheduler now knows which parallel reads are harmless and releases them
      // first, so they need no branch.
      this.#hasRepeatedFirst = true;
      this.#first = FIRST;
      return;
    }
    for (const visit of visits) remember(this.#visited, visit);
    const mirrored = ({ index, taken }: Branch): boolean =>
      this.#symmetry !== "none" && index === 0 && taken.side === 1;
    const found = [...this.#dormant, ...branches.filter((one) => !mirrored(one))];
    this.#dormant = [];
    for (const branch of found) {
      if (this.#isNeeded(branch)) this.#add(branch);
      else this.#dormant.push(branch);
    }
    this.#queue = this.#queue
      .filter(({ branch }) => !isCovered(this.#visited, branch))
      .sort((one, other) => levelOf(one.branch) - levelOf(other.branch) || one.rank - other.rank);
  }

  /** Whether the statement only reads tables that neither request has been seen to change. */
  isHarmless({ footprint }: Move): boolean {
    return isPlainRead(footprint) && !this.#footprints.some((one) => conflicts(footprint, one));
  }

  /** Counts the queued interleavings with at most `levelMax` switches and reorderings. Running them can reveal more. */
  left(levelMax = Infinity): number {
    return Number(this.#first !== null) + this.#queue.filter(({ branch }) => levelOf(branch) <= levelMax).length;
  }

  /**
   * The search depth reached: all interleavings with fewer switches and fewer reorderings than this number have run.
   */
  get level(): number {
    const next = this.#first ?? this.#queue[0]?.branch;
    return next === undefined ? Infinity : levelOf(next);
  }

  #isWasted({ delayed, taken }: Branch): boolean {
    return taken.side === delayed.side && this.isHarmless(taken) && !this.isHarmless(delayed);
  }

  /**
   * Delaying a step without a conflict is unnecessary. The step can go first, followed by the same switch at the same
   * cost.
   */
  #isNeeded({ delayed: { side, footprint }, isParallel, isFree }: Branch): boolean {
    if (isFree || conflicts(footprint, this.#footprints[otherSide(side)])) return true;
    return isParallel && conflicts(footprint, this.#footprints[side]);
  }

  #add(branch: Branch): void {
    if (isCovered(this.#visited, branch) || isCovered(this.#planned, branch)) return;
    remember(this.#planned, branch);
    const place = `${levelOf(branch)} ${branch.delayed.side} ${branch.delayed.name}`;
    const before = this.#places.get(place) ?? 0;
    this.#places.set(place, before + 1);
    // A reordering gets the lowest priority, because it reveals little until a switch follows it.
    const urgency = branch.taken.side === branch.delayed.side ? URGENCIES - 1 : branch.urgency;
    this.#queue.push({ branch, rank: before * URGENCIES + urgency });
  }
}

export function levelOf({ switches, reorderings }: Cost): number {
  return Math.max(switches, reorderings);
}

function remember(visits: Map<number, Visit[]>, visit: Visit): void {
  visits.set(visit.state, [...(visits.get(visit.state) ?? []), visit]);
}

/**
 * Whether an earlier visit reached the same state at no higher cost. A visit that ended with the other request costs
 * one extra switch.
 */
function isCovered(
  visits: ReadonlyMap<number, readonly Visit[]>,
  { state, side, switches, reorderings }: Visit,
): boolean {
  return (visits.get(state) ?? []).some(
    (one) => one.switches + Number(one.side !== side) <= switches && one.reorderings <= reorderings,
  );
}
