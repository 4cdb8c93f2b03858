/**
 * Caches the snapshots taken after a migration in one archive, for later runs. The gzip checksum detects corruption.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, readdir, readFile, rm, stat, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { withUserPaths } from "../../core/user-paths.ts";
import { tar } from "../databases/snapshots.ts";
import { cache, placeInCache } from "../machine/cache.ts";
import { ownEnvironment, type Reaper } from "../process/reaper.ts";

/** How many archives are kept for each target. That is enough to switch between a few branches. */
export const ARCHIVES_MAX = 4;
const NOTES_MAX = 16;

/** The path of the target's cache file whose key is `madeFrom`. The merge base's folder counts as the project's. */
export function cachedFileOf(target: string, madeFrom: readonly unknown[], ending = "tgz"): string {
  const key = withUserPaths(JSON.stringify(madeFrom));
  const digest = createHash("sha256").update(key).digest("hex").slice(0, 32);
  return placeInCache(ownEnvironment(), join("migrations", target), `${digest}.${ending}`);
}

/** Unpacks the archive. Returns false if it is missing or damaged; the migration then runs and replaces it. */
export async function isUnpacked(reaper: Reaper, archive: string, folder: string, log: string): Promise<boolean> {
  if (!existsSync(archive)) return false;
  // Mark the archive as recently used. Ignore errors, so that a read-only cache still works.
  await utimes(archive, new Date(), new Date()).catch(() => undefined);
  return tar(reaper, ["-xzf", archive], folder, log).then(
    () => true,
    () => false,
  );
}

export async function pack(reaper: Reaper, archive: string, folder: string, log: string): Promise<void> {
  await cache(reaper, archive, async (directory) => {
    const file = join(directory, "snapshots");
    await tar(reaper, ["-czf", file, "."], folder, log);
    // Make the archive private, because seed data may hold secrets.
    await chmod(file, 0o600);
    return file;
  });
  await removeLeastUsed(dirname(archive), ".tgz", ARCHIVES_MAX);
}

export async function hasArchives(folder: string): Promise<boolean> {
  return (await readdir(folder).catch(() => [])).some((name) => name.endsWith(".tgz"));
}

/** Returns undefined if the file is missing or damaged. */
export async function readNote(file: string): Promise<unknown> {
  return readFile(file, "utf8")
    .then(JSON.parse)
    .catch(() => undefined);
}

export async function writeNote(reaper: Reaper, file: string, note: unknown): Promise<void> {
  await cache(reaper, file, async (directory) => {
    await writeFile(join(directory, "note"), JSON.stringify(note), { mode: 0o600 });
    return join(directory, "note");
  });
  await removeLeastUsed(dirname(file), ".json", NOTES_MAX);
}

async function removeLeastUsed(folder: string, ending: string, kept: number): Promise<void> {
  const files = (await readdir(folder)).filter((name) => name.endsWith(ending)).map((name) => join(folder, name));
  const used = await Promise.all(files.map(async (file) => ({ file, atMs: (await stat(file)).mtimeMs })));
  const oldest = used.sort((one, other) => other.atMs - one.atMs).slice(kept);
  for (const { file } of oldest) await rm(file, { force: true });
}
