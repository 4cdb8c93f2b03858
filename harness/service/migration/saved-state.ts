/**
 * Saves and restores the result of a migration in one folder: the stores, the `${scratch}` folder, and the changed
 * project files.
 */
import { existsSync } from "node:fs";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { settleAll } from "../../core/settle-all.ts";
import { copyBaseOf, withUserPaths } from "../../core/user-paths.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { StartedDatabase } from "../databases/databases.ts";
import { folderSnapshots, type Snapshots, tar } from "../databases/snapshots.ts";
import type { Reaper } from "../process/reaper.ts";
import type { StepOptions } from "../start/start-step.ts";
import type { CopyEntries } from "./copy-entries.ts";
import { addressStoredIn } from "./stored-address.ts";

export interface MigrationOptions extends StepOptions {
  readonly file: Pick<TargetFile, "name" | "versions">;
  readonly databases: readonly StartedDatabase[];
  /** The `start.env` of earlier tries of `init`. Their migration is reused if its code names no variable that differs. */
  readonly triedVariables?: readonly object[] | undefined;
  /**
   * True if the service is started only to inspect it. The cached result of a migration then stays valid even if a
   * variable for a secret or a mock was added since.
   */
  readonly isFirstLook?: boolean | undefined;
}

/** The copy of the project before and after a migration. */
export interface CopyUse {
  readonly before: CopyEntries;
  readonly after: CopyEntries;
}

/** One part of the saved state: a store or the scratch folder. `name` is also the file name of its snapshot. */
interface Part extends Snapshots {
  readonly name: string;
}

/**
 * Two file names in the saved state: the archive of written project files, and the list of removed or replaced files.
 */
const [WRITTEN, OUTDATED] = ["project", "outdated.json"];

export function partsOf(reaper: Reaper, options: MigrationOptions): readonly Part[] {
  const stores = options.databases.flatMap(({ name, server }) =>
    server.snapshots ? { name, ...server.snapshots } : [],
  );
  const data = options.names["scratch"];
  if (data === undefined) return stores;
  return [...stores, { name: "scratch", ...folderSnapshots(reaper, { data, log: logOf(options), madeFrom: [] }) }];
}

export function makeStateFolder(reaper: Reaper): Promise<string> {
  return reaper.makeDirectory("idemproof-snapshots-");
}

/** Saves the migration's result in a new folder, and returns the folder's path. */
export async function saveState(reaper: Reaper, options: MigrationOptions, use: CopyUse | undefined): Promise<string> {
  const folder = await makeStateFolder(reaper);
  await settleAll(partsOf(reaper, options).map(({ name, save }) => save(join(folder, name))));
  const base = baseOf(options);
  if (use === undefined || base === undefined) return folder;
  const outdated = differing(use.before, use.after).map(withUserPaths);
  const written = differing(use.after, use.before).map(withUserPaths);
  if (outdated.length + written.length > 0) await writeFile(join(folder, OUTDATED), JSON.stringify(outdated));
  if (written.length === 0) return folder;
  const list = join(folder, "list");
  await writeFile(list, written.map((path) => `.${path}\0`).join(""));
  await tar(reaper, ["-cf", join(folder, WRITTEN), "--no-recursion", "--null", "-T", list], base, logOf(options));
  return folder;
}

/**
 * Like `saveState`, for a service that is only paused. Returns null if the service must be stopped first. That includes
 * a service that has written files, because one may be a lock that it removes at exit.
 */
export async function saveLiveState(reaper: Reaper, options: MigrationOptions, use: CopyUse): Promise<string | null> {
  const { scratch } = options.names;
  const changes = [...differing(use.before, use.after), ...differing(use.after, use.before)];
  if (changes.length > 0 || (scratch !== undefined && (await readdir(scratch)).length > 0)) return null;
  const folder = await makeStateFolder(reaper);
  for (const { name, save, saveLive } of partsOf(reaper, options)) {
    if (name === "scratch") await save(join(folder, name));
    else if (!(await saveLive?.(join(folder, name)))) return null;
  }
  return (await ownAddressIn(reaper, options, folder)) === null ? folder : null;
}

export async function restoreState(reaper: Reaper, options: MigrationOptions, folder: string): Promise<void> {
  const base = baseOf(options);
  if (base !== undefined && hasProjectChanges(folder)) {
    const outdated: string[] = JSON.parse(await readFile(join(folder, OUTDATED), "utf8"));
    for (const path of outdated) await rm(base + path, { recursive: true, force: true });
    if (existsSync(join(folder, WRITTEN))) await tar(reaper, ["-xpf", join(folder, WRITTEN)], base, logOf(options));
  }
  await settleAll(partsOf(reaper, options).map((part) => part.restore(join(folder, part.name))));
}

export function hasProjectChanges(folder: string): boolean {
  return existsSync(join(folder, OUTDATED));
}

/**
 * Finds an address or path of this environment in the saved state. A clone with it would connect to the wrong
 * environment.
 */
export async function ownAddressIn(reaper: Reaper, options: MigrationOptions, folder: string) {
  const { names, sandbox } = options;
  const own = { ...names, ...(sandbox?.copy && { copy: sandbox.copy.base }) };
  const files = [...partsOf(reaper, options).map(({ name }) => name), WRITTEN];
  for (const part of files.filter((name) => existsSync(join(folder, name)))) {
    const name = await addressStoredIn(join(folder, part), own);
    if (name !== null) return { name, part, isOfCopy: name === "copy" || part === WRITTEN };
  }
  return null;
}

export function logOf({ logs }: MigrationOptions): string {
  return join(logs, "snapshots.log");
}

/** The folder that holds the project at the user's path. The merge base runs in a copy of a copy. */
function baseOf({ sandbox }: MigrationOptions): string | undefined {
  return sandbox?.copy ? sandbox.copy.base + copyBaseOf(sandbox.copy.root) : undefined;
}

export function differing(one: CopyEntries, other: CopyEntries): readonly string[] {
  return [...one].flatMap(([path, { stamp }]) => (stamp === other.get(path)?.stamp ? [] : path));
}
