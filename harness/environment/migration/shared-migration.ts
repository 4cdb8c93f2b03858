/**
 * Runs `start.migrate` in the first environment of a run, and clones its stores and its scratch folder for the others.
 * Where a clone would differ from a migration, each environment migrates.
 */
import { join } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import { warn } from "../../core/warning.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { unlessAborted } from "../abort.ts";
import type { StartedDatabase } from "../databases.ts";
import type { Reaper } from "../process/reaper.ts";
import { folderSnapshots, type Snapshots } from "../snapshots.ts";
import { runStep, type StepOptions } from "../start-step.ts";
import { digestOfInputs } from "./inputs.ts";
import { archiveOf, isUnpacked, pack } from "./migration-cache.ts";
import { addressStoredIn } from "./stored-address.ts";

export interface MigrationOptions extends StepOptions {
  readonly file: Pick<TargetFile, "name" | "versions">;
  readonly databases: readonly StartedDatabase[];
}

/** A store or the scratch folder. Its name is also that of its snapshot. */
interface Part extends Snapshots {
  readonly name: string;
}

export class SharedMigration {
  /** The folder of the snapshots. Null: there are none. */
  #folder: Promise<string | null> | null = null;
  #turn: Promise<void> = Promise.resolve();

  async apply(reaper: Reaper, options: MigrationOptions): Promise<void> {
    if (options.start.migrate === undefined) return;
    const isFirst = this.#folder === null;
    this.#folder ??= migrateFirst(reaper, options);
    const folder = await unlessAborted(options.signal, this.#folder);
    if (isFirst) return;
    if (folder !== null) return restore(partsOf(reaper, options), folder);
    // The command may write to the project's folder, so it never runs twice at once.
    this.#turn = this.#turn.then(() => migrate(reaper, options));
    return this.#turn;
  }
}

async function migrateFirst(reaper: Reaper, options: MigrationOptions): Promise<string | null> {
  const foreign = options.databases.find(({ server }) => server.snapshots === undefined);
  if (foreign !== undefined) {
    warn(`start.migrate runs for each environment: ${foreign.store.title} at a URL or in a container cannot be cloned`);
    await migrate(reaper, options);
    return null;
  }
  const parts = partsOf(reaper, options);
  const folder = await reaper.makeDirectory("idemproof-snapshots-");
  const archive = await archiveFor(parts, options);
  if (archive !== null && (await isUnpacked(reaper, archive, folder, logOf(options)))) {
    options.onStep(`restoring the result of start.migrate from ${archive}`);
    await restore(parts, folder);
    return folder;
  }
  await migrate(reaper, options);
  await settleAll(parts.map(({ name, save }) => save(join(folder, name))));
  if (!(await isPortable(parts, folder, options))) return null;
  if (archive === null) return folder;
  try {
    if (archive !== (await archiveFor(parts, options))) throw new Error("its inputs changed while it ran");
    await pack(reaper, archive, folder, logOf(options));
  } catch (error) {
    options.signal.throwIfAborted();
    warn(`the result of start.migrate is not cached: ${messageOf(error)}`);
  }
  return folder;
}

function migrate(reaper: Reaper, options: MigrationOptions): Promise<void> {
  return runStep(reaper, options, "migrate", migrationOf(options.start)?.command);
}

function partsOf(reaper: Reaper, options: MigrationOptions): readonly Part[] {
  const stores = options.databases.flatMap(({ name, server }) =>
    server.snapshots ? { name, ...server.snapshots } : [],
  );
  const data = options.names["scratch"];
  if (data === undefined) return stores;
  return [...stores, { name: "scratch", ...folderSnapshots(reaper, { data, log: logOf(options), madeFrom: [] }) }];
}

function logOf({ logs }: MigrationOptions): string {
  return join(logs, "snapshots.log");
}

/** Null: there is nothing to cache, or no inputs would show that the result is stale. */
async function archiveFor(
  parts: readonly Part[],
  { file, start, directory }: MigrationOptions,
): Promise<string | null> {
  const migration = migrationOf(start);
  if (migration?.inputs === undefined || parts.length === 0) return null;
  const shellValues = [...migration.command.matchAll(/\$\{?(\w+)/g)].map(([, name = ""]) => process.env[name]);
  return archiveOf(file.name, [
    [migration.command, shellValues, start.install, start.env, start.files, file.versions],
    parts.map(({ name, madeFrom }) => [name, madeFrom]),
    await digestOfInputs(directory, migration.inputs),
  ]);
}

async function restore(parts: readonly Part[], folder: string): Promise<void> {
  await settleAll(parts.map((part) => part.restore(join(folder, part.name))));
}

async function isPortable(parts: readonly Part[], folder: string, { names }: MigrationOptions): Promise<boolean> {
  for (const { name } of parts) {
    const stored = await addressStoredIn(join(folder, name), names);
    if (stored === null) continue;
    warn(
      `start.migrate runs for each environment: it wrote the value of \${${stored}} into \${${name}}, and each environment has another value. Move that step to start.prepare`,
    );
    return false;
  }
  return true;
}
