/**
 * Restarts a replica that exited because of a fault, as a supervisor does in production. Many services exit when their
 * database connection breaks. A replica that exits without a fault is not restarted, and the run ends.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Replica } from "../replicas/replica.ts";
import type { Worker } from "../replicas/worker.ts";
import type { KeptProcess, Reaper } from "./reaper.ts";

export interface Watch {
  /** Whether a fault is active, or was a moment ago. */
  isDisturbed(): boolean;
  ended(replica: number): void;
  returned(replica: number): void;
  /** Called when a replica or worker crashes, with or without a fault. Only one watch is called for each crash. */
  crashed?(process: KeptProcess): void;
}

interface Supervised {
  readonly replicas: readonly Replica[];
  /** Workers restart by themselves. */
  readonly workers: readonly Worker[];
  readonly reaper: Pick<Reaper, "isEnding">;
}

const PAUSE_MS = 250;
const PAUSE_MS_MAX = 2_000;

export class Supervision {
  /** The watches of finished scenarios are kept, because a fault can crash a replica a moment later. */
  readonly #watches = new Set<Watch>();
  readonly #returns = new Set<Promise<void>>();
  readonly #signal: AbortSignal;

  constructor({ replicas, workers, reaper }: Supervised, signal: AbortSignal) {
    this.#signal = signal;
    for (const { supervised } of workers) supervised.onCrash = (process) => this.#tellCrash(process);
    for (const [number, replica] of replicas.entries()) {
      replica.onEnd = () => {
        if (!reaper.isEnding) this.#tellCrash(replica.process);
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

  /** Reports a crash to the latest watch with a fault, or else the latest watch. Its request is the likeliest cause. */
  #tellCrash(process: KeptProcess): void {
    const watches = [...this.#watches].filter((one) => one.crashed);
    (watches.findLast((one) => one.isDisturbed()) ?? watches.at(-1))?.crashed?.(process);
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
