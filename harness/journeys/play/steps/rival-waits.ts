/**
 * In a race, one request is paused while a competing request runs. If the competing request does not finish, it may be
 * waiting for an in-memory lock. It may also be only slow, and then the race was not tested.
 *
 * The database shows no difference between these cases. So the trial is played again, with a pause that is much longer
 * than the competing request took. A slow request then finishes during the pause. One that waits for a lock does not.
 */

/**
 * How long a request stays paused at a breakpoint.
 * The pause normally lasts between `least` and `most`, because a longer one could trigger a timeout in the service.
 * It may last up to `atWork` if the competing request may still be making progress.
 */
export const HOLD_MS = { least: 250, most: 1_300, atWork: 4_000 };
/**
 * If the competing request was slow, the trial runs again with a pause of `wanted` times that request's duration. If
 * the request is still unfinished after `enough` times that duration, we conclude that it waits for the paused request.
 */
const LONGER = { wanted: 2, enough: 1.5 };
/** How many times to try a trial with a longer pause. One try is not enough, as a busy machine may distort it. */
const TRIES = 2;

/** A pause that ended before the competing request finished, although that request was not seen waiting for a lock. */
export interface Stall {
  /** Where the competing request stopped making progress: its route, its replica, and its statements so far. */
  readonly place: string;
  /** The time from sending the competing request until the pause ended. */
  readonly heldMs: number;
  /** The time from sending the competing request until its response. */
  tookMs: number;
}

interface Race<Played> {
  /** Plays the trial. If the competing request makes no progress, the pause lasts at least `patienceMs`. */
  play(patienceMs: number): Promise<Played>;
  /**
   * Lists the pauses of a play that ended before the competing request finished. Returns none if the play found a
   * defect, because that already proves that the race happened.
   */
  stallsOf(played: Played): Promise<readonly Stall[]>;
}

export class RivalWaits {
  /**
   * Has an entry for each point (`Stall.place`) at which a competing request is known to wait for the paused request.
   * The value is the time that the competing request needs to finish after the pause ends.
   */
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
