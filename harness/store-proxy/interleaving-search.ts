/**
 * Finds all interleavings of two requests, those with the fewest switches first. Two rules leave out interleavings that
 * cannot show anything new: a state is continued only once, and a step is delayed only if it conflicts with something
 * that the other request was seen to do.
 */
import { conflicts, Footprint, isPlainRead } from "./access.ts";
import { type Branch, branchesOf, type Cost, type Visit } from "./branches.ts";
import { type MadeMove, type Move, type MoveId, otherSide } from "./move.ts";

export interface Interleaving extends Cost {
  /** The first moves. After them the scheduler continues without a switch. */
  readonly plan: readonly MoveId[];
}

/**
 * For equal requests it does not matter which one begins. `everywhere` also merges later states with their mirror
 * images. That saves work if either request can win. It adds work if the second one never gets far, because everything
 * that the first one uses then counts as a conflict.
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
  /** Branches that delay a step without a known conflict. A later interleaving can show one. */
  #dormant: Branch[] = [];
  readonly #visited = new Map<number, Visit[]>();
  readonly #planned = new Map<number, Visit[]>();
  /** How many branches delay a step of this name. A loop of 200 inserts must not keep the other steps waiting. */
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

  /** Is this a read of tables that neither request was seen to change? */
  isHarmless({ footprint }: Move): boolean {
    return isPlainRead(footprint) && !this.#footprints.some((one) => conflicts(footprint, one));
  }

  /** How many known interleavings were not run yet, up to this level. Running them can reveal more. */
  left(levelMax = Infinity): number {
    return Number(this.#first !== null) + this.#queue.filter(({ branch }) => levelOf(branch) <= levelMax).length;
  }

  /** Every interleaving with fewer switches and fewer reorderings than this was run. */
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

/** Is the same state reached at no higher cost? After a move of the other side it takes one more switch. */
function isCovered(
  visits: ReadonlyMap<number, readonly Visit[]>,
  { state, side, switches, reorderings }: Visit,
): boolean {
  return (visits.get(state) ?? []).some(
    (one) => one.switches + Number(one.side !== side) <= switches && one.reorderings <= reorderings,
  );
}
