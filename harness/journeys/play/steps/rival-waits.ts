/**
 * Tells a competitor that waits for the paused request from one that is merely slow, and so has not raced.
 *
 * Both stall without a sign in the store. So the trial is played again, with a pause that is much longer than the
 * competitor took. A slow one now finishes during the pause. One behind a lock in memory stalls again.
 */

/**
 * The bounds for pausing a request at a breakpoint. A longer pause could trigger a timeout in the service, so
 * only a competitor that may still be at work gets more.
 */
export const HOLD_MS = { least: 250, most: 1_300, atWork: 4_000 };
/** The longer pause, in multiples of the time that the competitor took: what it aims at, and what proves a wait. */
const LONGER = { wanted: 2, enough: 1.5 };
/** A busy machine may stretch one measurement, so the experiment gets a second try. */
const TRIES = 2;

/** A pause that has ended although its competitor had not finished, and showed no wait. */
export interface Stall {
  /** The competitor's route and replica, and its statements so far. */
  readonly place: string;
  /** The times from sending the competitor to the end of the pause, and to its response. */
  readonly heldMs: number;
  tookMs: number;
}

interface Race<Played> {
  /** Plays the trial, and waits at least this long for a competitor that stalls. */
  play(patienceMs: number): Promise<Played>;
  /** Empty also for a play that is wrong, because that needs no proof of a race. */
  stallsOf(played: Played): Promise<readonly Stall[]>;
}

export class RivalWaits {
  /** The places at which a competitor is proved to wait, with the time that it needs after the pause. */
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
