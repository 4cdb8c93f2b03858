/** A key of Redis expires by the clock, so a slow trial loses keys that a fast clean play keeps. No request has done that. */
import { isInRedis } from "../../../model/run/writes.ts";
import type { ChangedRow, Checkpoint } from "./checkpoint.ts";

/** A checkpoint reads the stores up to this much later than its time. */
const READING_MS = 500;

export class Expiries {
  /** The keys that a play has deleted before their time. Their absence is the work of a request. */
  readonly #deleted = new Set<string>();
  /** By place: the shortest time from the start of a play to the expiry of a key that it has changed. */
  readonly #lifeMs = new Map<string, number>();

  /** Call it with each row that a play has changed. */
  note(row: ChangedRow, from: Checkpoint, to: Checkpoint): void {
    const { place, after } = row;
    const expiry = expiryOf(row);
    if (expiry === undefined) return;
    const { id, atMs } = expiry;
    this.#lifeMs.set(place, Math.min(atMs - from.atMs, this.#lifeMs.get(place) ?? Infinity));
    if (after === undefined && atMs > to.atMs + READING_MS) this.#deleted.add(id);
  }

  /** The key was there before, and only the clock has removed it. */
  hasRunOut(row: ChangedRow, to: Checkpoint): boolean {
    const expiry = row.after === undefined ? expiryOf(row) : undefined;
    return expiry !== undefined && expiry.atMs <= to.atMs + READING_MS && !this.#deleted.has(expiry.id);
  }

  /** A key of this place may expire during a play of that length. */
  mayRunOut(place: string, playMs: number): boolean {
    return (this.#lifeMs.get(place) ?? Infinity) <= playMs + READING_MS;
  }
}

function expiryOf({ place, before, after }: ChangedRow): { readonly id: string; readonly atMs: number } | undefined {
  const { key, expires } = after ?? before ?? {};
  return expires && isInRedis({ table: place }) ? { id: `${place} ${key}`, atMs: Date.parse(expires) } : undefined;
}
