/** Makes a request slow by holding one of its statements in the store proxy. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Passing } from "../store-proxy/statement-watch.ts";

/** How many requests are held per replica. Each uses a database connection, and other requests need connections too. */
const HELD_MAX = 4;
const LOOK_EVERY_MS = 20;

export class SlowStatements {
  /** The keys whose first request was held. Their duplicates are not held again. */
  readonly #slowed = new Set<string>();
  readonly #awaited = new Map<string, () => void>();
  readonly #held = new Map<number, number>();
  readonly #paused: ReadonlySet<number>;
  /** Extra time for each hold. A repeated scenario sets it, so that its next steps find the request in flight. */
  extraMs = 0;

  /** `paused` is the live set of the numbers of paused replicas. */
  constructor(paused: ReadonlySet<number>) {
    this.#paused = paused;
  }

  /** Resolves when a request with one of these keys is held, or when `ended` has settled. */
  async untilHeld(keys: readonly string[], ended: Promise<unknown>): Promise<void> {
    const held = new Promise<void>((resolve) => {
      for (const key of keys) this.#awaited.set(key, resolve);
    });
    if (!keys.some((key) => this.#slowed.has(key))) await Promise.race([held, ended]);
    for (const key of keys) this.#awaited.delete(key);
  }

  /** Delays a statement by at least `ms`, once per key. Resolves when the statement may continue. */
  async hold(owner: string, { replica, step }: Passing, ms: number): Promise<void> {
    const held = this.#held.get(replica) ?? 0;
    if (held >= HELD_MAX || this.#slowed.has(owner)) return;
    this.#slowed.add(owner);
    this.#awaited.get(owner)?.();
    this.#held.set(replica, held + 1);
    await sleep(ms + this.extraMs);
    // Keep holding while the replica is paused, because the hold simulates its work. An autocommit is exempt, because
    // the database does that itself.
    while (!step.isSplitCommit && this.#paused.has(replica)) await sleep(LOOK_EVERY_MS, undefined, { ref: false });
    this.#held.set(replica, (this.#held.get(replica) ?? 1) - 1);
  }
}
