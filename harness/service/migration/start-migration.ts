/**
 * Caches the stores of a service that migrates at startup. If its first start is slow, they are saved while it is
 * paused, or else it is stopped once. Other environments and later runs start it on a clone, like a second deployment.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { warn } from "../../core/warning.ts";
import { cpuMsOfGroup } from "../process/process-group.ts";
import type { Reaper } from "../process/reaper.ts";
import type { Replica } from "../replicas/replica.ts";
import type { Worker } from "../replicas/worker.ts";
import { isShippedFolder } from "../sandbox/copy-extent.ts";
import { cachedFileOf, readNote, writeNote } from "./archives.ts";
import { MigrationCache } from "./migration-cache.ts";
import { type MigrationOptions, ownAddressIn, restoreState, saveLiveState, saveState } from "./saved-state.ts";

/** The minimum expected saving, because stopping the service costs an extra start. */
const GAIN_MS = 8_000;
/**
 * A service may continue its setup after it is ready. It counts as idle when it uses less than this share of a core.
 */
const IDLE = { share: 0.15, forMs: 700, tries: 15 };

export interface FirstStart {
  readonly replica: Replica;
  readonly workers: readonly Worker[];
  /** The service called a mock during its start. A clone would lack the objects created there. */
  readonly hasCalled: boolean;
}

/** Call this function when the environment's first replica is ready. The replica is ready again when it resolves. */
type AfterStart = (first: FirstStart) => Promise<void>;

export class StartMigration {
  /** Resolves to the folder with the state of an earlier run, or to null. */
  #cached: Promise<string | null> | undefined;
  /** The folder with the state after a start, in this run or an earlier one. */
  saved: string | null = null;

  /** `saved` is the result of the first start, if another process has run that. */
  constructor(saved?: string | null) {
    if (saved !== undefined) this.#cached = Promise.resolve(saved);
  }

  /**
   * Call this method before any process of the service starts. Only the first environment gets `afterStart`.
   * `isRestored` says whether the stores now hold the result of an earlier start.
   */
  async apply(reaper: Reaper, options: MigrationOptions): Promise<{ afterStart?: AfterStart; isRestored: boolean }> {
    if (!mayBeCloned(options)) return { isRestored: false };
    const cache = this.#cached ? undefined : new MigrationCache(reaper, options, options.start.command ?? "");
    this.#cached ??= cache?.find();
    const saved = (await this.#cached) ?? this.saved;
    this.saved = saved;
    if (saved !== null) await restoreState(reaper, options, saved);
    if (saved !== null || cache === undefined) return { isRestored: saved !== null };
    const from = performance.now();
    const afterStart: AfterStart = (first) => this.#save(reaper, options, cache, first, performance.now() - from);
    return { afterStart, isRestored: false };
  }

  async #save(reaper: Reaper, given: MigrationOptions, cache: MigrationCache, first: FirstStart, firstMs: number) {
    const { replica, workers, hasCalled } = first;
    const options = { ...given, names: replica.names };
    // This note stores how long the command took on a clone. A start that is slow even there gains nothing.
    const note = cachedFileOf(given.file.name, [given.start.command, given.sandbox?.copy?.directory], "json");
    const remember = (ms: number) => writeNote(reaper, note, ms).catch(() => undefined);
    if (hasCalled || firstMs < GAIN_MS || firstMs - Number((await readNote(note)) ?? 0) < GAIN_MS) return;
    options.onStep(`the start took ${Math.round(firstMs / 1000)} s, so its stores are saved for the next starts`);
    await untilIdle(replica, options.signal);
    const processes = [replica.process, ...workers.map(({ supervised }) => supervised.process)];
    for (const one of processes) await one.signal("SIGSTOP");
    const useSoFar = cache.useOfCopy();
    try {
      this.saved = useSoFar ? await saveLiveState(reaper, options, useSoFar) : null;
    } finally {
      for (const one of processes) await one.signal("SIGCONT");
    }
    if (this.saved !== null) return cache.keep(this.saved, useSoFar, firstMs);
    // Store "no gain" first, so that the next run does not stop the service if this restart fails.
    await remember(firstMs);
    await replica.stop();
    for (const { supervised } of workers) await supervised.process.signal("SIGSTOP");
    const use = cache.useOfCopy();
    const saved = await saveState(reaper, options, use);
    for (const { supervised } of workers) await supervised.kill();
    const from = performance.now();
    await replica.restart();
    const secondMs = performance.now() - from;
    const stored = await ownAddressIn(reaper, options, saved);
    if (stored === null) {
      this.saved = saved;
      await remember(secondMs);
      await cache.keep(saved, use, firstMs);
    } else if (firstMs - secondMs >= GAIN_MS) {
      const what = stored.name === "copy" ? "the path of its folder" : `the value of \${${stored.name}}`;
      warn(
        `each start migrates, because the service stores ${what}. If a command only migrates, put it in start.migrate`,
      );
    }
  }
}

function mayBeCloned({ start, sandbox, databases }: MigrationOptions): boolean {
  const hasOtherStep = start.migrate !== undefined || start.prepare !== undefined;
  if (hasOtherStep || start.cache === false || !sandbox?.copy || isShippedFolder(sandbox.copy.directory)) return false;
  return databases.every(({ server }) => server.snapshots !== undefined);
}

async function untilIdle({ process: { pid } }: Replica, signal: AbortSignal): Promise<void> {
  for (let left = IDLE.tries; left > 0; left -= 1) {
    const before = cpuMsOfGroup(pid) ?? 0;
    await sleep(IDLE.forMs, undefined, { signal });
    if ((cpuMsOfGroup(pid) ?? 0) - before < IDLE.share * IDLE.forMs) return;
  }
}
