/**
 * Distinguishes effect rows from rows that record a failed attempt or reverse another row. Only the rows' states show
 * the difference.
 */
import { type Site, type Write, writeOf } from "../../../model/run/writes.ts";
import type { WrittenUse } from "./written-uses.ts";

export interface RowStates {
  /** The states in which the rows of a successful operation end. */
  readonly states: ReadonlySet<string>;
  /**
   * The states that record a failure and reverse nothing. They occurred alone, or next to exactly the rows of one
   * success.
   */
  readonly failures: ReadonlySet<string>;
  /** The failure states that were all that some acknowledged operation wrote. That operation is lost. */
  readonly hollow: ReadonlySet<string>;
  /**
   * The states that offset a normal row, like a refund for a debit. An unsuccessful operation left one such row per
   * normal row.
   */
  readonly offsets: ReadonlySet<string>;
}

type Size = Site & { readonly unit: number | null; readonly commits: number };

export function rowStatesOf(measure: Size, samples: readonly Write[], uses: readonly WrittenUse[]): RowStates {
  const all = uses.flatMap(({ writes, due }) => {
    const write = writeOf(measure, writes);
    return write?.states === undefined ? [] : { write, isAcknowledged: due.length > 0 };
  });
  const isOne = ({ net, commits }: Write): boolean => commits <= measure.commits && net <= (measure.unit ?? net);
  const successes = all.flatMap(({ write, isAcknowledged }) => (isAcknowledged && isOne(write) ? write : []));
  const sampled = statesIn(samples);
  const besideSampled = all.flatMap(({ write, isAcknowledged }) =>
    isAcknowledged && !isOne(write) && rowsIn(write, (state) => sampled.has(state)) === measure.unit ? write : [],
  );
  // Either the successes with only this state are lost, or the others took effect twice. Chooses the explanation that
  // affects fewer operations.
  const countIn = (writes: readonly Write[], state: string): number =>
    writes.filter(({ states }) => states?.[state]).length;
  const isHollow = (state: string): boolean =>
    !sampled.has(state) && countIn(besideSampled, state) > countIn(successes, state);
  const seen = [...statesIn([...samples, ...successes])];
  const states = new Set(seen.filter((state) => !isHollow(state)));
  const withFailures = all.flatMap(({ write, isAcknowledged }) => {
    const usual = rowsIn(write, (state) => states.has(state));
    return usual === 0 || (isAcknowledged && usual === measure.unit) ? write : [];
  });
  const balanced = all.flatMap(({ write, isAcknowledged }) =>
    !isAcknowledged && 2 * rowsIn(write, (state) => states.has(state)) === write.net ? write : [],
  );
  const offsets = new Set([...statesIn(balanced)].filter((state) => !states.has(state)));
  return { states, failures: statesIn(withFailures), hollow: new Set(seen.filter(isHollow)), offsets };
}

export function offsetRowsOf({ offsets }: RowStates, write: Write | undefined): number {
  return rowsIn(write, (state) => offsets.has(state));
}

export function unusualRowsOf({ states }: RowStates, write: Write | undefined): number {
  return rowsIn(write, (state) => !states.has(state));
}

export function hollowRowsOf({ hollow }: RowStates, write: Write | undefined): number {
  return rowsIn(write, (state) => hollow.has(state));
}

/** Counts the rows whose state is neither normal nor a known failure. Each may reverse a normal row. */
export function reversalsOf({ states, failures }: RowStates, write: Write | undefined): number {
  return rowsIn(write, (state) => !states.has(state) && !failures.has(state));
}

function rowsIn(write: Write | undefined, isWanted: (state: string) => boolean): number {
  return Object.entries(write?.states ?? {}).reduce((sum, [state, rows]) => sum + (isWanted(state) ? rows : 0), 0);
}

function statesIn(writes: readonly Write[]): ReadonlySet<string> {
  return new Set(writes.flatMap(({ states = {} }) => Object.keys(states)));
}
