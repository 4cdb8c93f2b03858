/**
 * The latest operations that got a response, as numbers in a ring buffer. Objects would slow down every garbage
 * collection.
 */

import type { Random } from "../../core/random.ts";
import type { Micros } from "../../model/target/operation.ts";

/** The size of the ring buffer. It is large enough for replays to use many different keys. */
const OPERATIONS_MAX = 5_000;

export class UsedOperations {
  readonly #numbers = new Float64Array(OPERATIONS_MAX);
  readonly #respondedAt = new Float64Array(OPERATIONS_MAX);
  #first = 0;
  #end = 0;

  add(number: number, respondedAt: Micros): void {
    this.#numbers[this.#end % OPERATIONS_MAX] = number;
    this.#respondedAt[this.#end % OPERATIONS_MAX] = respondedAt;
    this.#end += 1;
    this.#first = Math.max(this.#first, this.#end - OPERATIONS_MAX);
  }

  /** Picks a random operation that got its response at `since` or later. */
  pick(since: Micros, random: Random): number | null {
    while (this.#first < this.#end && (this.#respondedAt[this.#first % OPERATIONS_MAX] ?? 0) < since) this.#first += 1;
    if (this.#first === this.#end) return null;
    return this.#numbers[(this.#first + random.below(this.#end - this.#first)) % OPERATIONS_MAX] ?? null;
  }
}
