/** What the scheduler has learned about a pair of requests. It saves the waits that earlier interleavings did not need. */

/** After a move has been seen this often, the scheduler assumes that it knows what follows the move. */
const SIGHTINGS = 2;
/**
 * How long the scheduler waits for further statements: after an unknown response, and after one that statements can
 * follow.
 */
const WAIT_MS = { unknown: 8, several: 3 };

export class RequestHabits {
  /** Statement texts that a request repeats for a reason other than polling. */
  readonly repeated = new Set<string>();
  /**
   * Whether both requests are sent at once. Turned off after a plan was not followed, because this may have been the
   * cause.
   */
  startsTogether = true;
  readonly #sightings = new Map<string, number>();
  readonly #several = new Set<string>();

  /** How long to wait for statements that come in parallel, or after the HTTP response. `cause`: the name of a move. */
  waitMsAfter(cause: string): number {
    const sightings = (this.#sightings.get(cause) ?? 0) + 1;
    this.#sightings.set(cause, sightings);
    if (sightings <= SIGHTINGS) return WAIT_MS.unknown;
    return this.#several.has(cause) ? WAIT_MS.several : 0;
  }

  /** The response to this move made the request do more than one thing. */
  noteSeveralAfter(cause: string): void {
    this.#several.add(cause);
  }
}
