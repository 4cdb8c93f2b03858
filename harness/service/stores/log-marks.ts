/**
 * Gives time bounds to commits in a log without exact times. The end of the log is polled. A commit happened after the
 * last poll that did not include it, and before it arrived.
 */

/** The polling interval, which covers commits while no request begins or ends. */
const MARK_EVERY_MS = 100;

/** One poll. Every commit with a higher position happened after `askedMs`. */
interface Mark {
  readonly position: bigint;
  readonly askedMs: number;
}

export class LogMarks implements Disposable {
  /** The marks in order, starting with the last one before the next commit. */
  readonly #marks: Mark[] = [];
  #passed = 0;
  #waiting = 0;
  /** Null while the log is not open. */
  #ask: (() => Promise<unknown>) | null = null;
  #timer: NodeJS.Timeout | undefined;

  /** Starts polling. `ask` must query the log's current end position and pass it to `note`. */
  start(ask: () => Promise<unknown>): void {
    this.#ask = ask;
    this.#timer = setInterval(() => this.mark(), MARK_EVERY_MS).unref();
  }

  /** The highest log position seen so far. */
  get last(): bigint {
    return this.#marks.at(-1)?.position ?? 0n;
  }

  mark(): void {
    // Skip if one poll is running and another is queued, because the queued one starts after this moment.
    if (this.#waiting >= 2 || this.#ask === null) return;
    this.#waiting += 1;
    // Ignore errors, because a fault may have stopped the server. The bounds are then wider.
    void this.#ask()
      .catch(() => undefined)
      .then(() => this.#waiting--);
  }

  note(position: bigint, askedMs: number): void {
    this.#marks.splice(0, this.#passed);
    this.#passed = 0;
    if (position === this.last) this.#marks.pop();
    this.#marks.push({ position, askedMs });
  }

  /** The earliest possible time of the commit at this log position. Call this with positions in ascending order. */
  fromMsOf(position: bigint): number {
    while ((this.#marks[this.#passed + 1]?.position ?? position) < position) this.#passed += 1;
    return this.#marks[this.#passed]?.askedMs ?? 0;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#ask = null;
  }
}
