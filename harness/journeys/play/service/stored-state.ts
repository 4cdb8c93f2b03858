/** Takes checkpoints of the stores, compares them, and writes them back while the service runs. */

import { channel } from "node:diagnostics_channel";
import { settleAll } from "../../../core/settle-all.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import type { StoreState } from "../../../model/run/store-state.ts";
import { isLockTimeout, lockedStoreOf } from "../../../service/stores/open-transaction.ts";
import { ANY_TABLE } from "../background/polls.ts";
import { hasNearJob, jobsIn } from "../background/queue-jobs.ts";
import type { StrayWrites } from "../background/stray-writes.ts";
import { type ChangedRow, type Checkpoint, changedRows } from "../state/checkpoint.ts";
import type { Deadlines } from "../state/deadlines.ts";
import { maskedChanges } from "../state/masked-changes.ts";
import { shiftedStates, withSkippedIds } from "../state/shifted-states.ts";
import type { TimeShift } from "../state/stored-times.ts";
import type { Aliases, AliasLevel } from "./aliases.ts";
import type { JobClock } from "./job-clock.ts";
import type { OpenedStores } from "./open-stores.ts";
import type { Origin } from "./origin.ts";
import type { Restartable, Restarts } from "./restarts.ts";
import { QUIET_MS } from "./waits.ts";

export interface RestoreOptions {
  /** Also restart the processes, for a service that keeps state in memory. */
  readonly restarts?: boolean;
  /** Give the issued tokens or ids new aliases, for a service that caches by them. */
  readonly aliases?: AliasLevel;
  /** Restore timestamps unchanged instead of shifting them to the present, for a service that signs or compares them. */
  readonly keepsTimes?: boolean;
  /** Advance all id sequences, to reveal which stored values come from them. */
  readonly skipsIds?: boolean;
}

interface Restorable extends Restartable {
  readonly stores: OpenedStores;
  readonly origin: Origin;
  readonly aliases: Aliases;
  readonly deadlines: Deadlines;
  readonly restarts: Restarts;
  readonly strays: StrayWrites;
  readonly jobClock: JobClock;
}

/** Gets a message for each read of the first store. Idemproof's own tests use it to count the demo's database reads. */
const readings = channel("idemproof:reading");

/** A read waits for a lock of the service this many times, before the service is restarted to end that lock. */
const READS_MAX = 3;

export class StoredState {
  /** Whether Idemproof has changed the present rows in a way that the service could not. */
  isEdited = false;
  /** Makes the next restore restart the service, which may hold a lock, or be in the middle of a broken trial. */
  isRestartDue = false;
  /** Whether a restore takes away later schemas. That harms a service which creates a schema once and remembers it. */
  removesSchemas = false;
  /** The store of each read that succeeded only after a restart, because the service kept a lock. */
  readonly blockedReads: string[] = [];
  readonly #target: Restorable;
  #pauses = 0;
  #spread: Checkpoint["spread"];
  /** The checkpoint that was just read. It is cleared before the event loop handles its next event. */
  #justTaken: Checkpoint | undefined;

  constructor(target: Restorable) {
    this.#target = target;
  }

  async checkpoint(): Promise<Checkpoint> {
    const { gate, restarts } = this.#target;
    for (let left = READS_MAX - 1; ; left -= 1) {
      try {
        return await this.#checkpoint([]);
      } catch (error) {
        // A request that runs, or that Idemproof holds, has a right to its locks.
        const isIdle = this.#pauses === 0 && !gate.isAsked && gate.open.held.size === 0;
        if (!isLockTimeout(error) || !isIdle || left < 0) throw error;
        if (left > 0) continue;
        this.blockedReads.push(lockedStoreOf(error));
        await restarts.all(async () => undefined);
      }
    }
  }

  /** Like `checkpoint`, but reuses one that was just read. The caller must have sent nothing during that read. */
  async present(): Promise<Checkpoint> {
    return this.#justTaken ?? this.checkpoint();
  }

  /** `known` has the states that some stores returned from a restore. Only the other stores are read. */
  async #checkpoint(known: readonly (StoreState | undefined)[]): Promise<Checkpoint> {
    const { stores, jobClock, aliases, jobs, polls } = this.#target;
    const from = performance.now();
    const atMs = Date.now();
    if (!known[0]) readings.publish(null);
    const states = await settleAll(stores.stores.map(async (store, at) => known[at] ?? store.read()));
    const checkpoint = {
      atMs,
      ...(jobClock.held && { waitingJobs: jobClock.held }),
      states: aliases.fromStores(states),
      ...(this.isEdited && { isEdited: this.isEdited }),
      ...(this.#spread && { spread: this.#spread }),
    };
    jobs.note(checkpoint);
    polls.noteQueues(jobsIn(checkpoint) !== undefined && !hasNearJob(checkpoint), from);
    this.#justTaken = checkpoint;
    process.nextTick(() => (this.#justTaken = undefined));
    return checkpoint;
  }

  changes(from: Checkpoint, to: Checkpoint): readonly StateChange[] {
    return this.#changes(from, to, (row) => this.#target.origin.expiries.hasRunOut(row, to));
  }

  /**
   * The changes of a trial, without expired keys and routine startup writes.
   * `isOfRequests` says whether requests write a table.
   */
  changesOfPlay(base: Checkpoint, now: Checkpoint, isOfRequests: (place: string) => boolean): readonly StateChange[] {
    const { origin, restarts } = this.#target;
    return this.#changes(base, now, (row) => {
      origin.expiries.note(row, base, now);
      return origin.expiries.hasRunOut(row, now) || restarts.startWrites.has(row, isOfRequests(row.place));
    });
  }

  /**
   * Restores a checkpoint, and returns the resulting state.
   * Timestamps shift forward, so that leases keep their remaining time.
   */
  async restore(checkpoint: Checkpoint, options: RestoreOptions = {}): Promise<Checkpoint> {
    const { signIns, waits } = this.#target;
    const restored = await this.#restore(checkpoint, options);
    if (!(await signIns.renewUpTo(checkpoint, (before) => this.#restore(before, {})))) return restored;
    await waits.drain(QUIET_MS);
    return this.#restore(checkpoint, { ...options, restarts: false });
  }

  async #restore(checkpoint: Checkpoint, options: RestoreOptions): Promise<Checkpoint> {
    const { service, strays, origin, jobClock, aliases, deadlines, polls, restarts, gate, waits } = this.#target;
    service.signal.throwIfAborted();
    const write = async (): Promise<Checkpoint> => {
      await strays.beforeRestore();
      const seconds = options.keepsTimes ? 0 : Math.floor((Date.now() - checkpoint.atMs) / 1000);
      const states = shiftedStates(checkpoint, origin.first, seconds, origin.namedTimes);
      aliases.renew(checkpoint, options.aliases);
      const written = await this.#write(options.skipsIds ? states.map(withSkippedIds) : states);
      // An overdue timer fires as soon as it is released, so release it only after the backdated rows are gone.
      jobClock.hold(checkpoint.waitingJobs);
      this.isEdited = checkpoint.isEdited ?? false;
      this.#spread = checkpoint.spread;
      deadlines.forgetAges();
      polls.forgetWrites();
      restarts.startWrites.forgetPlay();
      gate.reset();
      gate.longPolls.reset(jobsIn(checkpoint) === "due");
      return this.#checkpoint(written);
    };
    await jobClock.starts.stopAll();
    await waits.untilUp();
    await jobClock.stopTimers(checkpoint.waitingJobs);
    // The write fails if the service has left a transaction open, so restart and write again.
    // Any other error is thrown then.
    const restored = options.restarts || this.isRestartDue ? null : await this.#paused(0, write).catch(() => null);
    if (restored !== null) return restored;
    this.isRestartDue = false;
    await restarts.all(write);
    await jobClock.stopTimers(checkpoint.waitingJobs);
    return this.#paused(QUIET_MS, write);
  }

  /** Changes the present rows. Returns false if a store refuses that, as a constraint may. */
  edit(change: (now: Checkpoint) => Checkpoint): Promise<boolean> {
    this.isEdited = true;
    return this.rewrite(change);
  }

  /** Like `edit`, for a change that the service could make itself. */
  rewrite(change: (now: Checkpoint) => Checkpoint): Promise<boolean> {
    const write = async () => {
      const { states, spread } = change(await this.checkpoint());
      await this.#write(states);
      this.#spread ??= spread;
    };
    return this.#paused(QUIET_MS, write).then(
      () => true,
      () => false,
    );
  }

  /**
   * Backdates by `ms` the timestamps that were stored after the checkpoint `since` and that `mayMove` accepts, or
   * writes the `given` states instead. Resolves to what it wrote.
   */
  async age(
    since: Checkpoint,
    ms: number,
    wakesQueues = true,
    mayMove?: TimeShift["moves"],
    given?: readonly StoreState[],
  ): Promise<Checkpoint | undefined> {
    const { origin, deadlines, gate, polls, jobs, restarts, jobClock } = this.#target;
    await jobClock.holdTimers();
    const write = async (): Promise<Checkpoint> => {
      const now = await this.checkpoint();
      const states = given ?? shiftedStates(now, since, -Math.ceil(ms / 1000), origin.namedTimes, mayMove);
      await this.#write(states);
      deadlines.noteAges(changedRows(now, { ...now, states }));
      return { ...now, states };
    };
    // Ignore a failure on a row that the service keeps locked: real elapsed time would not release that lock either.
    const aged = await this.#paused(QUIET_MS, write).catch(() => undefined);
    polls.wrote([ANY_TABLE]);
    polls.disturb();
    if (wakesQueues && gate.hasQueue && (await jobs.areNear())) {
      await restarts.queueWorkers();
      await jobs.untilNone();
    }
    return aged;
  }

  #paused<Value>(quietMs: number, work: () => Promise<Value>): Promise<Value> {
    this.#pauses += 1;
    return this.#target.gate.paused(quietMs, work).finally(() => (this.#pauses -= 1));
  }

  #changes(from: Checkpoint, to: Checkpoint, isLeftOut: (row: ChangedRow) => boolean): readonly StateChange[] {
    const { origin, service, deadlines } = this.#target;
    const masks = { beganMs: origin.first.atMs, secrets: service.secrets, deadlines: deadlines };
    return maskedChanges(from, to, { ...masks, isLeftOut });
  }

  /** Resolves to the new state of each store that can read it in the same round trip. */
  #write(states: readonly StoreState[]): Promise<readonly (StoreState | undefined)[]> {
    const { aliases, stores } = this.#target;
    this.#justTaken = undefined;
    return settleAll(
      aliases.toStores(states).map(async (given, at) => {
        const store = stores.stores[at];
        const state = this.removesSchemas ? { ...given, removesSchemas: true as const } : given;
        return store?.writeAndRead ? store.writeAndRead(state) : void (await store?.write(state));
      }),
    );
  }
}
