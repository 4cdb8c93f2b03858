/**
 * Decides whether a competing request is waiting for the paused one, or is only slow and so has not raced.
 *
 * The store shows no difference between the two. So the trial is played again, with a pause that is much longer than
 * the competitor took. A slow competitor then finishes during the pause. One that waits for an in-memory lock does not.
 */

/**
 * The bounds for pausing a request at a breakpoint. A longer pause could trigger a timeout in the service, so
 * only a competitor that may still be at work gets more.
 */
export const HOLD_MS = { least: 250, most: 1_300, atWork: 4_000 };
/** The longer pause, as a multiple of the competitor's time. We aim for `wanted`, and `enough` proves that it waits. */
const LONGER = { wanted: 2, enough: 1.5 };
/** The experiment gets a second try, because a busy machine may distort one measurement. */
const TRIES = 2;

/** A pause that ended before the competing request finished, although that request was not seen waiting for a lock. */
export interface Stall {
  /** Where the competitor stalled: its route, its replica, and its statements so far. */
  readonly place: string;
  /** The time from sending the competing request until the pause ended. */
  readonly heldMs: number;
  /** The time from sending the competing request until its response. */
  tookMs: number;
}

interface Race<Played> {
  /** Plays the trial, and waits at least this long for a competitor that stalls. */
  play(patienceMs: number): Promise<Played>;
  /**
   * Lists the stalls of a play. It is empty for a failed play, because a failure needs no proof that the race happened.
   */
  stallsOf(played: Played): Promise<readonly Stall[]>;
}

export class RivalWaits {
  /** For each place at which a competitor is known to wait: the time that it needs after the pause ends. */
  readonly #restMs = new Map<string, number>();

  async race<Played>(race: Race<Played>, tries = TRIES): Promise<{ played: Played; hasRaced: boolean }> {
    const first = await race.play(0);
    const doubtful = (await race.stallsOf(first)).filter((one) => !this.#isUsualWait(one));
    if (doubtful.length === 0) return { played: first, hasRaced: true };
    const tookMs = Math.max(...doubtful.map((one) => one.tookMs));
    const mostMs = HOLD_MS.atWork + 3 * Math.max(...doubtful.map((one) => one.heldMs));
    const played = await race.play(Math.min(Math.max(HOLD_MS.most, LONGER.wanted * tookMs), mostMs));
    const stalls = await race.stallsOf(played);
    for (const one of stalls)
      if (one.heldMs >= LONGER.enough * tookMs) this.#restMs.set(one.place, one.tookMs - one.heldMs);
    const hasRaced = stalls.every(({ place }) => this.#restMs.has(place));
    return hasRaced || tries === 1 ? { played, hasRaced } : this.race(race, tries - 1);
  }

  #isUsualWait({ place, heldMs, tookMs }: Stall): boolean {
    const restMs = this.#restMs.get(place);
    return restMs !== undefined && tookMs - heldMs <= LONGER.wanted * restMs + HOLD_MS.least;
  }
}
