/** Remembers how a pair of requests behaved in earlier interleavings, so that the scheduler can skip needless waits. */

/** After a move has been seen this often, the scheduler assumes that it knows what follows the move. */
const SIGHTINGS = 2;
/**
 * How long to wait for further statements after a store response. `unknown` applies to a statement that has rarely been
 * seen, and `several` to one that several statements can follow.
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

  /**
   * Returns how long to wait after the statement named `cause`. Further statements may come in parallel, or after the
   * HTTP response.
   */
  waitMsAfter(cause: string): number {
    const sightings = (this.#sightings.get(cause) ?? 0) + 1;
    this.#sightings.set(cause, sightings);
    if (sightings <= SIGHTINGS) return WAIT_MS.unknown;
    return this.#several.has(cause) ? WAIT_MS.several : 0;
  }

  /**
   * Records that the request sent several statements, or a statement and its HTTP response, after the statement named
   * `cause`.
   */
  noteSeveralAfter(cause: string): void {
    this.#several.add(cause);
  }
}
