/**
 * Runs `start.migrate` in a run's first environment, and copies the resulting stores and files to the others. If a copy
 * would not be equivalent, each environment runs the migration itself.
 */

import { warn } from "../../core/warning.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { unlessAborted } from "../abort.ts";
import type { Reaper } from "../process/reaper.ts";
import { runStep } from "../start/start-step.ts";
import { MigrationCache } from "./migration-cache.ts";
import { type MigrationOptions, ownAddressIn, restoreState, saveState } from "./saved-state.ts";

export class SharedMigration {
  /** The folder with the saved state. Null before the first migration, and if its state cannot be cloned. */
  saved: string | null = null;
  #first: Promise<string | null> | null;
  #turn: Promise<void> = Promise.resolve();

  /** `saved` is the result of the first migration, if another process has run that. */
  constructor(saved?: string | null) {
    this.#first = saved === undefined ? null : Promise.resolve(saved);
  }

  async apply(reaper: Reaper, options: MigrationOptions): Promise<void> {
    const command = migrationOf(options.start)?.command;
    if (command === undefined) return;
    const isFirst = this.#first === null;
    this.#first ??= migrateFirst(reaper, options, command);
    this.saved = await unlessAborted(options.signal, this.#first);
    if (isFirst) return;
    if (this.saved !== null) return restoreState(reaper, options, this.saved);
    // Run the migrations one at a time, because the command may write to the project's folder.
    this.#turn = this.#turn.then(() => runStep(reaper, options, "migrate", command));
    return this.#turn;
  }
}

async function migrateFirst(reaper: Reaper, options: MigrationOptions, command: string): Promise<string | null> {
  const foreign = options.databases.find(({ server }) => server.snapshots === undefined);
  if (foreign !== undefined) {
    warn(`start.migrate runs for each environment: ${foreign.store.title} at a URL or in a container cannot be cloned`);
    await runStep(reaper, options, "migrate", command);
    return null;
  }
  const cache = new MigrationCache(reaper, options, command);
  const cached = await cache.find();
  if (cached !== null) return restoreState(reaper, options, cached).then(() => cached);
  const from = performance.now();
  await runStep(reaper, options, "migrate", command);
  const [tookMs, use] = [performance.now() - from, cache.useOfCopy()];
  const saved = await saveState(reaper, options, use);
  const stored = await ownAddressIn(reaper, options, saved);
  if (stored === null) return cache.keep(saved, use, tookMs).then(() => saved);
  // Do not warn about the copy's path, because the user did not choose it and has nothing to fix.
  if (!stored.isOfCopy)
    warn(
      `start.migrate runs for each environment: it wrote the value of \${${stored.name}} into \${${stored.part}}, and each environment has another value. Move that step to start.prepare`,
    );
  return null;
}
