/** What runs before the replicas start: `install` and `migrate` once for a run, and `prepare` for each environment. */
import { stat } from "node:fs/promises";
import { Failure } from "../core/fail.ts";
import { namesIn } from "../core/placeholder.ts";
import { withConfigFiles } from "./config-files.ts";
import { type MigrationOptions, SharedMigration } from "./migration/shared-migration.ts";
import type { Reaper } from "./process/reaper.ts";
import { runStep, type StepOptions } from "./start-step.ts";

/** The environments of one run share it. */
export class Preparation {
  readonly #migration = new SharedMigration();
  #installed: Promise<void> | null = null;

  async apply(reaper: Reaper, given: MigrationOptions): Promise<void> {
    this.#installed ??= install(reaper, given);
    await this.#installed;
    const options = { ...given, names: await withConfigFiles(reaper, given.start, given.names) };
    await this.#migration.apply(reaper, options);
    await runStep(reaper, options, "prepare", options.start.prepare);
  }
}

/** It gets no variable that belongs to one environment. */
async function install(reaper: Reaper, options: StepOptions): Promise<void> {
  const { start, directory } = options;
  const found = await stat(directory).catch(() => null);
  if (!found?.isDirectory()) throw new Failure("usage", `start.directory: found no folder ${directory}`);
  const env = Object.fromEntries(Object.entries(start.env).filter(([, text]) => namesIn(text).length === 0));
  await runStep(reaper, { ...options, start: { ...start, env }, names: {} }, "install", start.install);
}
