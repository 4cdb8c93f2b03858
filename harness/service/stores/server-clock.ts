/** Translates times of a server's clock, which may be ahead or behind, into times of this process. */
import type { Commit } from "./changes/change-log.ts";

/** The server's clock is ahead by at least `least` and at most `most` milliseconds. */
interface Offset {
  readonly least: number;
  readonly most: number;
}

/** `Date.now()` has whole milliseconds, so more queries would hardly improve on this precision. */
const CLOSE_ENOUGH_MS = 1.5;
const QUESTIONS_MAX = 20;

export class ServerClock {
  readonly #ask: () => Promise<number>;
  #offsets: readonly Offset[] = [];

  /** `ask` resolves to the server's time, in milliseconds with their fraction. */
  constructor(ask: () => Promise<number>) {
    this.#ask = ask;
  }

  /**
   * Measures the offset. Clocks drift and get adjusted, so call this method before and after the times passed to
   * `bounds`.
   */
  async compare(): Promise<void> {
    let [least, most] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (let asked = 0; asked < QUESTIONS_MAX && most - least > CLOSE_ENOUGH_MS; asked += 1) {
      const sentMs = Date.now();
      const serverMs = await this.#ask();
      least = Math.max(least, serverMs - Date.now() - 1);
      most = Math.min(most, serverMs - sentMs);
    }
    this.#offsets = [...this.#offsets.slice(-1), { least, most }];
  }

  /** Returns the earliest and latest value that `Date.now()` may have had at this server time. */
  bounds(serverMs: number): Pick<Commit, "fromMs" | "atMs"> {
    const offsets = this.#offsets.flatMap(({ least, most }) => [least, most]);
    return {
      fromMs: Math.floor(serverMs - Math.max(...offsets)),
      atMs: Math.floor(serverMs - Math.min(...offsets)),
    };
  }
}
