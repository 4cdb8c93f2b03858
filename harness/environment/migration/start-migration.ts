/**
 * For a service that migrates at its start. If its first start is slow, its stores are saved while it is paused. Where that
 * is not possible, it stops once. Further environments and later runs start it on a clone, as a second deployment does.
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

/** The stop costs one more start, so it must promise to save this much. */
const GAIN_MS = 8_000;
/** A service may go on with its setup after it is ready. It has ended when it uses this share of a core. */
const IDLE = { share: 0.15, forMs: 700, tries: 15 };

export interface FirstStart {
  readonly replica: Replica;
  readonly workers: readonly Worker[];
  /** The start has called a mock. A clone would lack what it has made there. */
  readonly hasCalled: boolean;
}

/** Call it when the first replica of the environment is ready. It is ready again afterwards. */
export type AfterStart = (first: FirstStart) => Promise<void>;

export class StartMigration {
  /** Resolves to the folder with the state of an earlier run, or to null. */
  #cached: Promise<string | null> | undefined;
  #saved: string | null = null;

  /** Call it before any process of the service starts. Only the first environment may get a function. */
  async apply(reaper: Reaper, options: MigrationOptions): Promise<AfterStart | undefined> {
    if (!mayBeCloned(options)) return undefined;
    const cache = this.#cached ? undefined : new MigrationCache(reaper, options, options.start.command ?? "");
    this.#cached ??= cache?.find();
    const saved = (await this.#cached) ?? this.#saved;
    if (saved !== null) await restoreState(reaper, options, saved);
    if (saved !== null || cache === undefined) return undefined;
    const from = performance.now();
    return (first) => this.#save(reaper, options, cache, first, performance.now() - from);
  }

  async #save(reaper: Reaper, given: MigrationOptions, cache: MigrationCache, first: FirstStart, firstMs: number) {
    const { replica, workers, hasCalled } = first;
    const options = { ...given, names: replica.names };
    // How long this command has taken on a clone. A start that is always slow gains nothing.
    const note = cachedFileOf(given.file.name, [given.start.command, given.sandbox?.copy?.directory], "json");
    const remember = (ms: number) => writeNote(reaper, note, ms).catch(() => undefined);
    if (hasCalled || firstMs < GAIN_MS || firstMs - Number((await readNote(note)) ?? 0) < GAIN_MS) return;
    options.onStep(`the start took ${Math.round(firstMs / 1000)} s, so its stores are saved for the next starts`);
    await untilIdle(replica, options.signal);
    const processes = [replica.process, ...workers.map(({ supervised }) => supervised.process)];
    for (const one of processes) await one.signal("SIGSTOP");
    const useSoFar = cache.useOfCopy();
    try {
      this.#saved = useSoFar ? await saveLiveState(reaper, options, useSoFar) : null;
    } finally {
      for (const one of processes) await one.signal("SIGCONT");
    }
    if (this.#saved !== null) return cache.keep(this.#saved, useSoFar, firstMs);
    // If the second start fails, the next run leaves the service alone.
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
      this.#saved = saved;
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
