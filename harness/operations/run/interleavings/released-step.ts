/**
 * A statement that the proxy has released to the store. It either finishes, or waits for a lock until another statement
 * is released.
 */

import { sessionsOf } from "../../../service/databases/lock-waits.ts";
import type { StepResult } from "../../../service/store-proxy/held-session.ts";
import type { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import type { HeldMove } from "./scheduled-request.ts";

/**
 * How long to wait before asking the database whether a statement is blocked. The wait is shorter if a lock conflict is
 * likely.
 */
const PAUSE_MS = { likely: 1, unlikely: 25, max: 50 };
/** If a store cannot report lock waits, a statement that takes longer than this is assumed to wait for a lock. */
const UNTOLD_MS = 200;

export interface LockOptions {
  /** Returns the ids of the database processes that block `pid`. */
  readonly blockersOf: (pid: number, database: string) => Promise<readonly number[]>;
  readonly until: number;
}

export class ReleasedStep {
  readonly move: HeldMove;
  /** Null until the store has responded. */
  result: StepResult | null = null;
  readonly #storeProxies: readonly StoreProxy[];
  readonly #options: LockOptions;
  readonly #over: Promise<void>;

  constructor(move: HeldMove, storeProxies: readonly StoreProxy[], options: LockOptions) {
    this.move = move;
    this.#storeProxies = storeProxies;
    this.#options = options;
    this.#over = move.step.session.release().then((result) => {
      this.result = result;
    });
  }

  /** `isLikelyBlocked` means that an open transaction has locked one of the step's tables. */
  async untilOverOrBlocked(isLikelyBlocked: boolean): Promise<void> {
    const from = performance.now();
    const { pid, database } = this.move.step.session;
    let pause = isLikelyBlocked ? PAUSE_MS.likely : PAUSE_MS.unlikely;
    for (; this.result === null; pause = Math.min(2 * pause, PAUSE_MS.max)) {
      await this.#overWithin(pause);
      if (this.result !== null || performance.now() >= this.#options.until) return;
      if (pid === null ? performance.now() - from >= UNTOLD_MS : await this.#isOverOrBlocked(pid, database)) return;
    }
  }

  #isOverOrBlocked(pid: number, database: string): Promise<boolean> {
    return Promise.race([this.#over.then(() => true), this.#isBlocked(pid, database, [])]);
  }

  #overWithin(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => setImmediate(resolve), ms);
      void this.#over.then(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /**
   * Whether `pid` waits, directly or indirectly, for a session that the proxy holds. `behind` lists the sessions that
   * wait for `pid`.
   */
  async #isBlocked(pid: number, database: string, behind: readonly number[]): Promise<boolean> {
    // Do not count a deadlock as blocked, because the database resolves it itself.
    if (behind.includes(pid) || this.result !== null) return false;
    for (const blocker of await this.#options.blockersOf(pid, database)) {
      if (sessionsOf(this.#storeProxies, database, [blocker]).some(({ session }) => session.isPaused)) return true;
      if (await this.#isBlocked(blocker, database, [...behind, pid])) return true;
    }
    return false;
  }
}
