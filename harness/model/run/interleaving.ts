/** Interleavings of the statements of two requests. Reports and histories call an interleaving an `order`. */

/** The first or the second request. Each has a replica of its own. */
export type Side = 0 | 1;

/**
 * What the two requests find. `fresh`: a key that was never used. `finished`: one with a stored response. `orphaned`: one
 * whose first request was lost after its claim, and whose lease has expired.
 */
export const INTERLEAVING_STARTS = ["fresh", "finished", "orphaned"] as const;
export type InterleavingStart = (typeof INTERLEAVING_STARTS)[number];

/** The floor: every interleaving of two equal requests on a fresh key with at most this many switches. */
export const FLOOR_SWITCHES = 1;
/** Without `--budget`, the floor of all operations together may take this long. */
export const FLOOR_MS_MAX = 180_000;

/** How many interleavings are run. */
export interface InterleavingLimits {
  /** A switch leaves a request that could have continued. Null: no limit. */
  readonly switchesMax: number | null;
  /** A run has these limits instead of a time limit, so that it covers the same on every machine. */
  readonly counts?: Readonly<Record<InterleavingStart, number>>;
  /** No further interleaving begins after this time. */
  readonly ms: number;
  /** No further interleaving begins after this moment, on the clock of `performance.now()`. */
  readonly endsAt?: number;
  /** The floor is run for each operation. Only `floorMs` and `floorEndsAt` limit it. Default: there is no floor. */
  readonly floorMs?: number;
  readonly floorEndsAt?: number;
  /** As `explore` does: every operation gets all its interleavings, and a pass needs the floor. */
  readonly isWhole: boolean;
  readonly earlyStop?: EarlyStop;
  /** Run only this interleaving, `times` times. */
  readonly only?: ChosenInterleaving;
}

/** Ends the search when a violation is certain. */
export interface EarlyStop<Reading = object> {
  isDue(): boolean;
  /** `reading`: an `observed` event with the ground truth at this moment. */
  hasFailed(reading: Reading | null): boolean;
}

interface ChosenInterleaving {
  readonly endpoint: string;
  readonly start: InterleavingStart;
  /** Every step. Earlier releases stored only `sides`. */
  readonly moves?: readonly string[] | undefined;
  /** Wherever both requests could continue, the one that did. */
  readonly sides: readonly Side[];
  readonly times: number;
}

/** A gap of the interleavings. Histories have it, so it must not change. */
export const VARYING_STATEMENTS = "some could not be run, because the statements differ from one request to the next";
