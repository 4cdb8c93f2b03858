/**
 * Runs `start.migrate` in the first environment of a run, and clones its stores and the files that it wrote for the others.
 * Where a clone would differ from a migration, each environment migrates.
 */

import { join } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import { warn } from "../../core/warning.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { unlessAborted } from "../abort.ts";
import type { StartedDatabase } from "../databases/databases.ts";
import { folderSnapshots, type Snapshots } from "../databases/snapshots.ts";
import type { Reaper } from "../process/reaper.ts";
import { runStep, type StepOptions } from "../start/start-step.ts";
import { digestOfInputs } from "./inputs.ts";
import { archiveOf, isUnpacked, pack } from "./migration-cache.ts";
import { applyChanges, type ProjectChanges, saveChanges, stampsIn } from "./project-changes.ts";
import { addressStoredIn } from "./stored-address.ts";

export interface MigrationOptions extends StepOptions {
  readonly file: Pick<TargetFile, "name" | "versions">;
  readonly databases: readonly StartedDatabase[];
}

/** A store or the scratch folder. Its name is also that of its snapshot. */
interface Part extends Snapshots {
  readonly name: string;
}

interface Migrated {
  /** Has the snapshot of each part. */
  readonly folder: string;
  readonly changes: ProjectChanges | null;
}

export class SharedMigration {
  /** Null: there are no snapshots. */
  #first: Promise<Migrated | null> | null = null;
  #turn: Promise<void> = Promise.resolve();

  async apply(reaper: Reaper, options: MigrationOptions): Promise<void> {
    if (options.start.migrate === undefined) return;
    const isFirst = this.#first === null;
    this.#first ??= migrateFirst(reaper, options);
    const migrated = await unlessAborted(options.signal, this.#first);
    if (isFirst) return;
    const base = options.sandbox?.copy?.base;
    if (migrated?.changes && base) await applyChanges(reaper, base, migrated.changes, logOf(options));
    if (migrated !== null) return restore(partsOf(reaper, options), migrated.folder);
    // The command may write to the project's folder, so it never runs twice at once.
    this.#turn = this.#turn.then(() => migrate(reaper, options));
    return this.#turn;
  }
}

async function migrateFirst(reaper: Reaper, options: MigrationOptions): Promise<Migrated | null> {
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
    return { folder, changes: null };
  }
  const changes = await migrateInCopy(reaper, options);
  await settleAll(parts.map(({ name, save }) => save(join(folder, name))));
  if (!(await isPortable(parts, folder, options))) return null;
  if (changes?.archive && (await addressStoredIn(changes.archive, ownNames(options))) !== null) return null;
  if (archive === null) return { folder, changes };
  try {
    // They may come from other sources than its inputs, as a build does.
    if (changes !== null)
      throw new Error("it changes files of the project. Move that step to start.install or start.prepare");
    if (archive !== (await archiveFor(parts, options))) throw new Error("its inputs changed while it ran");
    await pack(reaper, archive, folder, logOf(options));
  } catch (error) {
    options.signal.throwIfAborted();
    warn(`the result of start.migrate is not cached: ${messageOf(error)}`);
  }
  return { folder, changes };
}

/** Null: there is no copy, or it is unchanged. */
async function migrateInCopy(reaper: Reaper, options: MigrationOptions): Promise<ProjectChanges | null> {
  const base = options.sandbox?.copy?.base;
  const before = base && stampsIn(base);
  await migrate(reaper, options);
  return base && before ? saveChanges(reaper, base, before, logOf(options)) : null;
}

function ownNames({ names, sandbox }: MigrationOptions): MigrationOptions["names"] {
  return { ...names, ...(sandbox?.copy && { copy: sandbox.copy.base }) };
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
  { file, start, directory, sandbox }: MigrationOptions,
): Promise<string | null> {
  const migration = migrationOf(start);
  if (migration?.inputs === undefined || parts.length === 0) return null;
  const shellValues = [...migration.command.matchAll(/\$\{?(\w+)/g)].map(([, name = ""]) => process.env[name]);
  return archiveOf(file.name, [
    [migration.command, shellValues, start.install, start.env, start.files, file.versions, Boolean(sandbox?.copy)],
    parts.map(({ name, madeFrom }) => [name, madeFrom]),
    await digestOfInputs(directory, migration.inputs),
  ]);
}

async function restore(parts: readonly Part[], folder: string): Promise<void> {
  await settleAll(parts.map((part) => part.restore(join(folder, part.name))));
}

async function isPortable(parts: readonly Part[], folder: string, options: MigrationOptions): Promise<boolean> {
  for (const { name } of parts) {
    const stored = await addressStoredIn(join(folder, name), ownNames(options));
    if (stored === null) continue;
    // The user did not choose that path, and has nothing to repair.
    if (stored === "copy") return false;
    warn(
      `start.migrate runs for each environment: it wrote the value of \${${stored}} into \${${name}}, and each environment has another value. Move that step to start.prepare`,
    );
    return false;
  }
  return true;
}
