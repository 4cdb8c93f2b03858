/**
 * Tells the timers that a trial has caused from those that the service sets anyway, such as a sweeper, a keep-alive, or
 * the deadline of each request. The usual ones are learnt from its start, the recording, and each route's first plays.
 */

/** A timer that is this many times longer than usual is a back-off. */
const BACK_OFF_TIMES = 2;
/** A longer timer may aim at a time of day, so its delay says nothing. */
const LOOP_MS_MAX = 3_000;

export class UsualTimers {
  readonly #longestMs = new Map<string, number>();

  add(site: string, ms: number): void {
    // A loop in an async function loses its outer callers after its first turn.
    const frames = site.split(/(?<=\n)/);
    for (const start of frames.map((_, at) => frames.slice(0, at + 1).join("")))
      this.#longestMs.set(start, Math.max(ms, this.#longestMs.get(start) ?? 0));
  }

  has({ site, alias, ms }: { readonly site: string; readonly alias?: string; readonly ms: number }): boolean {
    if (alias !== undefined && this.#longestMs.has(alias)) return true;
    const usualMs = this.#longestMs.get(site);
    return usualMs !== undefined && (usualMs > LOOP_MS_MAX || ms <= BACK_OFF_TIMES * usualMs);
  }
}
