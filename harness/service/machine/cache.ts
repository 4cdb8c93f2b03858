/** The on-disk cache for files that are built once and reused by later runs. */
import { mkdir, mkdtemp, open, rename, rm } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";

/** The path of a cached file. `name` identifies its subject and version. */
export function placeInCache(env: Readonly<Record<string, string>>, name: string, file: string): string {
  const configured = env["XDG_CACHE_HOME"] ?? "";
  const base = isAbsolute(configured) ? configured : join(env["HOME"] || homedir(), ".cache");
  // Include the platform in the path, because different machines may share a home directory.
  return join(base, "idemproof", name, `${process.platform}-${process.arch}`, file);
}

/**
 * Adds a file to the cache. `make` writes it into a temporary directory and returns its path. The file is then renamed
 * to `place`, so that other runs never see a partial file. The reaper removes the directory if the run is interrupted.
 */
export async function cache(
  reaper: { removeAtEnd(directory: string): Promise<void> },
  place: string,
  make: (directory: string) => Promise<string>,
): Promise<string> {
  await mkdir(dirname(place), { recursive: true });
  const directory = await mkdtemp(join(dirname(place), "making-"));
  await reaper.removeAtEnd(directory);
  try {
    const made = await make(directory);
    await store(made);
    await rename(made, place);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
  return place;
}

/** Flushes the file to disk. Otherwise a power failure could leave a partial file under the final name. */
async function store(file: string): Promise<void> {
  await using handle = await open(file);
  await handle.sync();
}
