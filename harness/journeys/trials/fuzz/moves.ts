/**
 * The random actions ("moves") that fast-check generates and shrinks.
 * A move names no SQL statement, because the statements that a request runs depend on the earlier moves.
 */
import fc, { type Arbitrary } from "fast-check";

/**
 * The relative frequency of each action. Simple actions come first, because fast-check shrinks toward the start of the
 * list. Kills are rare, because restarts are slow.
 */
const WEIGHTS = {
  send: 3,
  burst: 1,
  payload: 2,
  sibling: 1,
  error: 7,
  // A lost reply to an early commit or call leaves the work half done, as a kill does.
  abandon: 4,
  deadlock: 1,
  "error-after-duplicate": 1,
  pause: 6,
  kill: 1,
};
const MOVES_MAX = 4;
/** The upper bound of a random index. It exceeds the number of faults that any request can get. */
const CHOICE_MAX = 9_999;

export interface Move {
  readonly does: keyof typeof WEIGHTS;
  /** A random index that selects one of the possible breakpoints or payloads. */
  readonly choice: number;
  /** Whether time skips forward before this move, so that leases expire. */
  readonly isLater: boolean;
}

const KINDS = Object.entries(WEIGHTS).flatMap(([kind, weight]) => Array(weight).fill(kind) as Move["does"][]);

export const arbitraryMoves: Arbitrary<Move[]> = fc.array(
  fc.record({
    does: fc.constantFrom(...KINDS),
    choice: fc.noShrink(fc.nat(CHOICE_MAX)),
    isLater: fc.constantFrom(false, true, true, true),
  }),
  { minLength: 1, maxLength: MOVES_MAX, size: "max" },
);

/**
 * Picks an item by the move's random index, counted from the end. A retry and a first request end with the same
 * statements, so a move keeps its breakpoint when shrinking removes earlier moves.
 */
export function chosen<One>({ choice }: Move, all: readonly One[]): One | undefined {
  return all.at(-1 - (choice % all.length));
}
