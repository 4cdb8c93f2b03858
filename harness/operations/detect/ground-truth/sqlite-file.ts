/** Finds the SQLite file of a service that `init` has started. */
import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";

const MAGIC = "SQLite format 3\0";
const LEVELS_MAX = 3;
const FOREIGN = /^(node_modules|vendor|\.git|\.?venv|reports)$/;
const NAME = /\.(db|sqlite)3?$/i;

/** Returns paths relative to `folder`. Only files that were written or opened for writing since `sinceMs` count. */
export async function sqliteFilesIn(folder: string, sinceMs: number, levels = LEVELS_MAX): Promise<readonly string[]> {
  const found: string[] = [];
  // Skips an unreadable folder, because it cannot hold the service's database.
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && levels > 1 && !FOREIGN.test(entry.name))
      found.push(...(await sqliteFilesIn(path, sinceMs, levels - 1)).map((below) => `${entry.name}/${below}`));
    if (entry.isFile() && NAME.test(entry.name) && (await isInUse(path, sinceMs))) found.push(entry.name);
  }
  return found;
}

async function isInUse(path: string, sinceMs: number): Promise<boolean> {
  const facts = await Promise.all([path, `${path}-wal`].map((one) => stat(one).catch(() => null)));
  if (!facts.some((one) => one !== null && one.mtimeMs >= sinceMs)) return false;
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(MAGIC.length), 0, MAGIC.length, 0);
  return buffer.toString("latin1") === MAGIC;
}
