/**
 * Finds the future timestamps that a trial has written, such as the end of a paid period.
 * Other timestamps are compared only by day, which would hide a two-hour extension that was applied twice.
 */

import { type Deadline, FINEST_SECONDS } from "../../../model/run/deadline.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import { epochMsOf, WHOLE_TIME } from "../../../model/text/dates.ts";
import type { ChangedRow, Checkpoint } from "./checkpoint.ts";
import { cellsOf } from "./row-cells.ts";
import { isMoney } from "./unix-times.ts";

/** A timestamp less far in the future is a creation time or a short lease, and not a deadline. */
const AHEAD_SECONDS_MIN = 30;

export class Deadlines {
  readonly #beganMs: number;
  /**
   * The first extension seen in each column, in seconds.
   * Later in the run, elapsed time could otherwise hide one of that size.
   */
  readonly #steps: Map<string, number>;
  /** For each backdated cell: its latest value, and the total seconds by which it was backdated. */
  readonly #ages = new Map<string, { readonly at: number; readonly seconds: number }>();

  constructor(beganMs: number, steps = new Map<string, number>()) {
    this.#beganMs = beganMs;
    this.#steps = steps;
  }

  /** The deadlines that were set or moved in this row, by column. */
  in(row: ChangedRow, from: Checkpoint, to: Checkpoint): Readonly<Record<string, Deadline>> {
    const [began, now] = [from.atMs / 1000, to.atMs / 1000];
    const deadlines = timesIn(row).flatMap(({ column, id, at: stored, was }) => {
      const age = this.#ages.get(id);
      // Undo the backdating.
      // If the service has rewritten the cell, perhaps from the backdated value, widen the tolerance instead.
      const [at, doubt] = age?.at === stored ? [stored + age.seconds, 0] : [stored, age?.seconds ?? 0];
      if (at < now + AHEAD_SECONDS_MIN || !this.#isMoved(`${row.place}.${column}`, at - was, to)) return [];
      return [[column, { at, ahead: Math.round(at - began), slack: Math.ceil(now - began) + doubt }] as const];
    });
    return Object.fromEntries(deadlines);
  }

  /** Records how far the timestamps in these rows were backdated. */
  noteAges(rows: readonly ChangedRow[]): void {
    for (const { id, at, was } of rows.flatMap(timesIn))
      this.#ages.set(id, { at, seconds: was - at + (this.#ages.get(id)?.seconds ?? 0) });
  }

  forgetAges(): void {
    this.#ages.clear();
  }

  /**
   * Whether a deadline moved further than elapsed time explains, unlike a sliding expiry.
   * `seconds` is NaN if the cell had no time before.
   */
  #isMoved(site: string, seconds: number, { atMs }: Checkpoint): boolean {
    const [size, step] = [Math.abs(seconds), this.#steps.get(site) ?? Infinity];
    if (Number.isNaN(size)) return true;
    const isMoved = size > Math.min(FINEST_SECONDS + (atMs - this.#beganMs) / 1000, Math.max(FINEST_SECONDS, step / 2));
    if (isMoved && step === Infinity) this.#steps.set(site, size);
    return isMoved;
  }
}

/** The changed timestamps of a row, in epoch seconds. The expiry of a Redis key is left out, because Redis sets it. */
function timesIn({ place, id, before = {}, after = {} }: ChangedRow) {
  const old = cellsOf(before);
  const secondsOf = (text?: string | null): number => (text?.match(WHOLE_TIME) ? epochMsOf(text) / 1000 : Number.NaN);
  return Object.entries(cellsOf(after)).flatMap(([column, value]) => {
    const at =
      value === old[column] || (column === "expires" && isInRedis({ table: place })) ? Number.NaN : secondsOf(value);
    return Number.isNaN(at) || isMoney(column, value ?? "")
      ? []
      : { column, id: JSON.stringify([place, id, column]), at, was: secondsOf(old[column]) };
  });
}
