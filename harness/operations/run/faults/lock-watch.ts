/** Records which sessions wait for the locks of a request that an injected fault has paused. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Block, type LockWait, UNNAMED_SESSION, waitsForIdle } from "../../../model/run/lock-wait.ts";
import { RECOVERY_MS } from "../../../model/run/tolerances.ts";
import type { Micros } from "../../../model/target/operation.ts";
import { type LockWaits, sessionsOf } from "../../../service/databases/lock-waits.ts";
import type { Stage } from "../stage.ts";

/**
 * The polling interval. It exceeds 100 ms, because InnoDB refreshes its lock tables only after that long without a
 * read.
 */
const READ_EVERY_MS = 150;

export interface WatchedFault {
  readonly id: string;
  /** Null if the fault can pause a request on any replica. */
  readonly replica: number | null;
  /** Called with the time for which one lock has blocked other sessions so far. */
  onBlock(ms: number): void;
}

interface Watched extends WatchedFault {
  healedAt: Micros;
  /** For each idle session that holds a lock, the time at which it was first seen to block other sessions. */
  readonly since: Map<string, Micros>;
}

interface Holder extends Pick<Block, "holder" | "waiters"> {
  /** Identifies the session and its current idle period. The value changes whenever the session does anything. */
  readonly identity: string;
  readonly replica: number | null;
}

export class LockWatch {
  readonly #stage: Stage;
  readonly #scenario: string;
  readonly #faults = new Set<Watched>();
  #waits: LockWaits | null = null;
  #isPolling = false;

  constructor(stage: Stage, scenario: string) {
    this.#stage = stage;
    this.#scenario = scenario;
  }

  /**
   * Starts watching lock waits for a fault. Call the returned function when the fault ends. Locks that remain are still
   * watched during later scenarios.
   */
  watch(fault: WatchedFault): () => void {
    const watched: Watched = { ...fault, healedAt: Infinity, since: new Map() };
    this.#faults.add(watched);
    // Ignore errors. Only writing the history can fail here, and the next write reports that error again.
    if (!this.#isPolling) this.#poll().catch(() => undefined);
    return () => {
      watched.healedAt = this.#stage.now();
      if (watched.since.size === 0) this.#faults.delete(watched);
    };
  }

  async #poll(): Promise<void> {
    const { now, signal } = this.#stage;
    this.#isPolling = true;
    try {
      for (;;) {
        await sleep(READ_EVERY_MS, undefined, { ref: false });
        if (this.#faults.size === 0 || signal.aborted) return;
        const askedAt = now();
        const holders = await this.#holders();
        for (const fault of this.#faults) this.#record(fault, holders, askedAt);
      }
    } finally {
      this.#isPolling = false;
      await this.#close();
    }
  }

  /** Records a lock holder only when it is seen twice, because every transaction is briefly idle between statements. */
  #record(fault: Watched, holders: readonly Holder[], askedAt: Micros): void {
    const { journal, now } = this.#stage;
    let isBlocking = false;
    for (const { identity, replica, holder, waiters } of holders) {
      if (replica !== null && fault.replica !== null && replica !== fault.replica) continue;
      const from = fault.since.get(identity);
      if (from === undefined) {
        if (askedAt < fault.healedAt) fault.since.set(identity, now());
        continue;
      }
      isBlocking = true;
      const block = { holder, waiters, from, until: askedAt };
      journal.record({ type: "blocked", at: now(), scenario: this.#scenario, faultId: fault.id, block });
      fault.onBlock((askedAt - from) / 1000);
    }
    if (askedAt > fault.healedAt + (isBlocking ? RECOVERY_MS * 1000 : 0)) this.#faults.delete(fault);
  }

  async #holders(): Promise<readonly Holder[]> {
    const { running, signal } = this.#stage;
    try {
      this.#waits ??= await running.lockWaits(signal);
      return (await this.#waits.all()).flatMap(([database, waits]) => this.#holdersIn(database, waitsForIdle(waits)));
    } catch {
      // Close the connection, so that the next poll reconnects. Another fault may have ended this session or the
      // server.
      await this.#close();
      return [];
    }
  }

  #holdersIn(database: string, waits: readonly LockWait[]): readonly Holder[] {
    const replicaOf = (pid: number) =>
      sessionsOf(this.#stage.running.storeProxies, database, [pid])[0]?.replica ?? null;
    return [...new Map(waits.map(({ blocker, idleMark }) => [blocker, idleMark]))].map(([session, idleMark]) => {
      const holder = session === UNNAMED_SESSION ? `a ${database} session` : `${database} session ${session}`;
      const behind = waits.filter(({ blocker }) => blocker === session);
      const waiters = [...new Set(behind.map(({ waiter }) => replicaOf(waiter)))];
      return { holder, waiters, identity: `${holder} ${idleMark}`, replica: replicaOf(session) };
    });
  }

  async #close(): Promise<void> {
    const waits = this.#waits;
    this.#waits = null;
    await waits?.[Symbol.asyncDispose]();
  }
}
