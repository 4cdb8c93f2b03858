/** What fast-check draws and shrinks. A move names no statement, because those of a request depend on the moves before it. */
import fc, { type Arbitrary } from "fast-check";

/** The simplest first, since a move shrinks toward it. A kill is rare, because its restart takes as long as many plays. */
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
/** More than a request has faults. */
const CHOICE_MAX = 9_999;

export interface Move {
  readonly does: keyof typeof WEIGHTS;
  /** Which of the possible points or payloads it takes. */
  readonly choice: number;
  /** Leases expire before it. */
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

/** It counts from the end, where a takeover has the same steps as a first request. So a shorter sequence keeps its points. */
export function chosen<One>({ choice }: Move, all: readonly One[]): One | undefined {
  return all.at(-1 - (choice % all.length));
}
