/**
 * Restarts a replica that exited because of a fault, as a supervisor does in production. Many services exit when their
 * database connection breaks. A replica that exits without a fault is not restarted, and the run ends.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Replica } from "../replicas/replica.ts";

export interface Watch {
  /** Whether a fault is active, or was a moment ago. */
  isDisturbed(): boolean;
  ended(replica: number): void;
  returned(replica: number): void;
}

const PAUSE_MS = 250;
const PAUSE_MS_MAX = 2_000;

export class Supervision {
  /** The watches of finished scenarios are kept, because a fault can crash a replica a moment later. */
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

  /** Returns a function that ends the watch. A replica that is down at that time gets one more restart. */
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
        // Keep trying while the fault is active, because it may prevent the replica from starting.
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
