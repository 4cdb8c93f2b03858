/** Simulates clients that disconnect before their response arrives. */
import type { Exchange } from "./exchange.ts";

export interface ClientAbort {
  /** The client disconnects this long after the request is fully sent. If null, it waits for the response. */
  readonly abortAfterMs: number | null;
  /** If this settles after the release, `abortAfterMs` counts from that moment. */
  readonly abortSince?: Promise<void>;
}

export class ClientAborts implements Disposable {
  /** The timers by request index. */
  readonly #timers = new Map<number, NodeJS.Timeout>();
  readonly #completed = new Set<number>();
  #isOver = false;

  start(index: number, { abortAfterMs, abortSince }: ClientAbort, exchange: Exchange | undefined): void {
    if (abortAfterMs === null) return;
    const begin = (): void => {
      if (this.#isOver || this.#completed.has(index)) return;
      this.#timers.set(
        index,
        setTimeout(() => exchange?.abort(), abortAfterMs),
      );
    };
    if (abortSince === undefined) begin();
    else void abortSince.then(begin);
  }

  /** Call this method when the request has completed. */
  stop(index: number): void {
    this.#completed.add(index);
    clearTimeout(this.#timers.get(index));
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }
}
