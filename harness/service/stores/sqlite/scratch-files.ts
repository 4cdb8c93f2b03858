/** Finds the SQLite files in the scratch folder of an environment, whatever they are called. */
import { open, readdir, realpath } from "node:fs/promises";
import { join, sep } from "node:path";

const MAGIC = "SQLite format 3\0";
const LEVELS_MAX = 4;
/** Folders to skip, because a service may keep a copy of its program in the scratch folder. */
const FOREIGN = /^(node_modules|vendor|\.git|\.?venv|\.cache)$/;

/** Does not follow symbolic links. */
export async function sqliteFilesBelow(folder: string, name = /./, levels = LEVELS_MAX): Promise<readonly string[]> {
  const found: string[] = [];
  // Ignore errors, because the service may delete a folder during the search.
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    const isSearched = entry.isDirectory() && levels > 1 && !FOREIGN.test(entry.name);
    if (isSearched) found.push(...(await sqliteFilesBelow(path, name, levels - 1)));
    if (entry.isFile() && name.test(entry.name) && (await isSqlite(path).catch(() => false))) found.push(path);
  }
  return found.sort();
}

export async function isSqlite(path: string): Promise<boolean> {
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(MAGIC.length), 0, MAGIC.length, 0);
  return buffer.toString("latin1") === MAGIC;
}

/** Resolves symbolic links first, because a link in the folder may point to a user's file. */
export async function isInside(folder: string, path: string): Promise<boolean> {
  const [inner, outer] = await Promise.all([path, folder].map((one) => realpath(one).catch(() => null)));
  return typeof outer === "string" && inner?.startsWith(`${outer}${sep}`) === true;
}
