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

  /** The key was there before the play, and only the clock has removed it. Call it with each changed row. */
  hasRunOut({ place, before, after }: ChangedRow, from: Checkpoint, to: Checkpoint): boolean {
    const { key, expires } = after ?? before ?? {};
    if (!expires || !isInRedis({ table: place })) return false;
    const [atMs, id] = [Date.parse(expires), `${place} ${key}`];
    this.#lifeMs.set(place, Math.min(atMs - from.atMs, this.#lifeMs.get(place) ?? Infinity));
    if (after !== undefined) return false;
    if (atMs > to.atMs + READING_MS) this.#deleted.add(id);
    return !this.#deleted.has(id);
  }

  /** A key of this place may expire during a play of that length. */
  mayRunOut(place: string, playMs: number): boolean {
    return (this.#lifeMs.get(place) ?? Infinity) <= playMs + READING_MS;
  }
}
