/**
 * Starts a replica again that ended because of a fault, as a supervisor does in production. Many services end when their
 * connection to the database breaks. A replica that ends without a fault stays away, and the run ends.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Replica } from "../replicas/replica.ts";

export interface Watch {
  /** A fault is at work, or was a moment ago. */
  isDisturbed(): boolean;
  ended(replica: number): void;
  returned(replica: number): void;
}

const PAUSE_MS = 250;
const PAUSE_MS_MAX = 2_000;

export class Supervision {
  /** Those of scenarios that are over stay: a fault can end a replica a moment later. */
  readonly #watches = new Set<Watch>();
  readonly #returns = new Set<Promise<void>>();
  readonly #signal: AbortSignal;

  constructor(replicas: readonly Replica[], signal: AbortSignal) {
    this.#signal = signal;
    for (const [number, replica] of replicas.entries()) {
      replica.onEnd = () => {
        const back = this.#bringBack(replica, number).finally(() => this.#returns.delete(back));
        this.#returns.add(back);
      };
    }
  }

  /** Resolves when no replica is being started again. */
  async settled(): Promise<void> {
    while (this.#returns.size > 0) await Promise.all(this.#returns);
  }

  /** Returns what ends the watch. A replica that is away then gets one more try. */
  follow(watch: Watch): () => void {
    this.#watches.add(watch);
    return () => void this.#watches.delete(watch);
  }

  async #bringBack(replica: Replica, number: number): Promise<void> {
    const watch = [...this.#watches].find((one) => one.isDisturbed());
    if (watch === undefined) return;
    watch.ended(number);
    replica.isComingBack = true;
    try {
      for (let pause = PAUSE_MS; ; pause = Math.min(2 * pause, PAUSE_MS_MAX)) {
        // It may be unable to start before the fault is over.
        const isLastTry = !this.#watches.has(watch) || !watch.isDisturbed();
        await sleep(pause, undefined, { ref: false });
        if (this.#signal.aborted) return;
        const hasReturned = await replica.comeBack();
        if (hasReturned) watch.returned(number);
        if (hasReturned || isLastTry) return;
      }
    } finally {
      replica.isComingBack = false;
    }
  }
}
