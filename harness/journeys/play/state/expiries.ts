/**
 * Tells expired Redis keys from deleted ones.
 * A slow trial loses keys that a fast baseline still has, which is no fault of the service.
 */
import { isInRedis } from "../../../model/run/writes.ts";
import type { ChangedRow, Checkpoint } from "./checkpoint.ts";

/** How long after a checkpoint's timestamp the stores may actually be read. */
const READING_MS = 500;

export class Expiries {
  /** The Redis keys that vanished before their expiry, so that a request must have deleted them. */
  readonly #deleted = new Set<string>();
  /** For each key pattern: the shortest time from the start of a trial to the expiry of a key that it changed. */
  readonly #lifeMs = new Map<string, number>();

  /** Records the expiry of a changed Redis key. Call this for every row that a trial has changed. */
  note(row: ChangedRow, from: Checkpoint, to: Checkpoint): void {
    const { place, after } = row;
    const expiry = expiryOf(row);
    if (expiry === undefined) return;
    const { id, atMs } = expiry;
    this.#lifeMs.set(place, Math.min(atMs - from.atMs, this.#lifeMs.get(place) ?? Infinity));
    if (after === undefined && atMs > to.atMs + READING_MS) this.#deleted.add(id);
  }

  /** Whether a Redis key is missing only because it has expired. */
  hasRunOut(row: ChangedRow, to: Checkpoint): boolean {
    const expiry = row.after === undefined ? expiryOf(row) : undefined;
    return expiry !== undefined && expiry.atMs <= to.atMs + READING_MS && !this.#deleted.has(expiry.id);
  }

  /** Whether a Redis key with this pattern may expire during a trial that lasts `playMs`. */
  mayRunOut(place: string, playMs: number): boolean {
    return (this.#lifeMs.get(place) ?? Infinity) <= playMs + READING_MS;
  }
}

function expiryOf({ place, before, after }: ChangedRow): { readonly id: string; readonly atMs: number } | undefined {
  const { key, expires } = after ?? before ?? {};
  return expires && isInRedis({ table: place }) ? { id: `${place} ${key}`, atMs: Date.parse(expires) } : undefined;
}
