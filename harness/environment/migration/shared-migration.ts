/**
 * Runs `start.migrate` in the first environment of a run, and clones its stores and the files that it wrote for the others.
 * Where a clone would differ from a migration, each environment migrates.
 */

import { warn } from "../../core/warning.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { unlessAborted } from "../abort.ts";
import type { Reaper } from "../process/reaper.ts";
import { runStep } from "../start/start-step.ts";
import { MigrationCache } from "./migration-cache.ts";
import { type MigrationOptions, ownAddressIn, restoreState, saveState } from "./saved-state.ts";

export class SharedMigration {
  /** Resolves to the folder with the saved state, or to null if the state cannot be cloned. */
  #first: Promise<string | null> | null = null;
  #turn: Promise<void> = Promise.resolve();

  async apply(reaper: Reaper, options: MigrationOptions): Promise<void> {
    const command = migrationOf(options.start)?.command;
    if (command === undefined) return;
    const isFirst = this.#first === null;
    this.#first ??= migrateFirst(reaper, options, command);
    const saved = await unlessAborted(options.signal, this.#first);
    if (isFirst) return;
    if (saved !== null) return restoreState(reaper, options, saved);
    // The command may write to the project's folder, so it never runs twice at once.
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
