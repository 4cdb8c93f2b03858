/**
 * Finds the stored times that a play has set ahead, such as the end of a paid period. Their days alone would hide an
 * extension of two hours that was applied twice.
 */
import { type Deadline, FINEST_SECONDS } from "../../../model/run/deadline.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import type { ChangedRow, Checkpoint } from "./checkpoint.ts";
import { cellsOf } from "./row-cells.ts";
import { epochMsOf, WHOLE_TIME } from "./stored-times.ts";

/** A nearer time is a stamp or a short lease. */
const AHEAD_SECONDS_MIN = 30;

export class Deadlines {
  readonly #beganMs: number;
  /** By column: the least extension so far. Later in a run, the clock alone could explain one of that size. */
  readonly #steps = new Map<string, number>();
  /** By cell: its value after the last ageing, and by how many seconds it is older in all. */
  readonly #ages = new Map<string, { readonly at: number; readonly seconds: number }>();

  constructor(beganMs: number) {
    this.#beganMs = beganMs;
  }

  /** By column. */
  in(row: ChangedRow, from: Checkpoint, to: Checkpoint): Readonly<Record<string, Deadline>> {
    const [began, now] = [from.atMs / 1000, to.atMs / 1000];
    const deadlines = timesIn(row).flatMap(({ column, id, at: stored, was }) => {
      const age = this.#ages.get(id);
      // The service may have computed its value from an aged one.
      const [at, doubt] = age?.at === stored ? [stored + age.seconds, 0] : [stored, age?.seconds ?? 0];
      if (at < now + AHEAD_SECONDS_MIN || !this.#isMoved(`${row.place}.${column}`, at - was, to)) return [];
      return [[column, { at, ahead: Math.round(at - began), slack: Math.ceil(now - began) + doubt }] as const];
    });
    return Object.fromEntries(deadlines);
  }

  /** `rows`: what an ageing has changed. */
  noteAges(rows: readonly ChangedRow[]): void {
    for (const { id, at, was } of rows.flatMap(timesIn))
      this.#ages.set(id, { at, seconds: was - at + (this.#ages.get(id)?.seconds ?? 0) });
  }

  forgetAges(): void {
    this.#ages.clear();
  }

  /** An expiry that each request renews moves with the clock. NaN: the cell had no time. */
  #isMoved(site: string, seconds: number, { atMs }: Checkpoint): boolean {
    const [size, step] = [Math.abs(seconds), this.#steps.get(site) ?? Infinity];
    if (Number.isNaN(size)) return true;
    const isMoved = size > Math.min(FINEST_SECONDS + (atMs - this.#beganMs) / 1000, Math.max(FINEST_SECONDS, step / 2));
    if (isMoved && step === Infinity) this.#steps.set(site, size);
    return isMoved;
  }
}

/** In seconds. The expiry of a key is left out, because Redis sets it. */
function timesIn({ place, id, before = {}, after = {} }: ChangedRow) {
  const old = cellsOf(before);
  const secondsOf = (text?: string | null): number => (text?.match(WHOLE_TIME) ? epochMsOf(text) / 1000 : Number.NaN);
  return Object.entries(cellsOf(after)).flatMap(([column, value]) => {
    const at =
      value === old[column] || (column === "expires" && isInRedis({ table: place })) ? Number.NaN : secondsOf(value);
    return Number.isNaN(at) ? [] : { column, id: JSON.stringify([place, id, column]), at, was: secondsOf(old[column]) };
  });
}
