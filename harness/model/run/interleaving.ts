/** Interleavings of the statements of two requests. Reports and histories call an interleaving an `order`. */

/** Identifies one of the two interleaved requests. Each runs on its own replica. */
export type Side = 0 | 1;

/**
 * The state of the key before the two requests:
 * - `fresh`: it was never used.
 * - `finished`: it has a stored response.
 * - `orphaned`: its first request was lost after claiming it, and the lease has expired.
 */
export const INTERLEAVING_STARTS = ["fresh", "finished", "orphaned"] as const;
export type InterleavingStart = (typeof INTERLEAVING_STARTS)[number];

/**
 * Defines the floor, which is the minimum coverage: all interleavings of two equal requests on a fresh key with at most
 * this many context switches.
 */
export const FLOOR_SWITCHES = 1;
/** The time limit for the minimum coverage of all operations together, unless `--budget` is given. */
export const FLOOR_MS_MAX = 180_000;

/** How many interleavings are run. */
export interface InterleavingLimits {
  /** The maximum number of switches away from a request that could have continued. Null means no limit. */
  readonly switchesMax: number | null;
  /**
   * The maximum numbers of interleavings. `run` uses them instead of a time limit, so that coverage is equal on every
   * machine.
   */
  readonly counts?: Readonly<Record<InterleavingStart, number>>;
  /** The time budget. No new interleaving starts after it is used up. */
  readonly ms: number;
  /** No further interleaving begins after this moment, on the clock of `performance.now()`. */
  readonly endsAt?: number;
  /**
   * Enables the minimum coverage (see `FLOOR_SWITCHES`) for each operation. Only `floorMs` and `floorEndsAt` limit it.
   */
  readonly floorMs?: number;
  readonly floorEndsAt?: number;
  /** The mode of `explore`: every operation gets all its interleavings, and a pass needs the minimum coverage. */
  readonly isWhole: boolean;
  readonly earlyStop?: EarlyStop;
  /** Run only this interleaving, `times` times. */
  readonly only?: ChosenInterleaving;
}

/** Ends the search when a violation is certain. */
export interface EarlyStop<Reading = object> {
  isDue(): boolean;
  /** Whether a violation is already certain. `reading` is an `observed` event with the current effects. */
  hasFailed(reading: Reading | null): boolean;
}

interface ChosenInterleaving {
  readonly endpoint: string;
  readonly start: InterleavingStart;
  /** All steps of the interleaving. Without them, `sides` decides. */
  readonly moves?: readonly string[] | undefined;
  /** Which request continued at each point where both could. */
  readonly sides: readonly Side[];
  readonly times: number;
}

/** The message for a gap in the coverage of interleavings. Histories store this text, so it must not change. */
export const VARYING_STATEMENTS = "some could not be run, because the statements differ from one request to the next";
