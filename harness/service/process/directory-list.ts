/**
 * Each reaper lists its temporary directories in a file. If all processes of a run are killed at once, the reaper of a
 * later run removes what they left.
 */
import { createHash } from "node:crypto";
import { appendFileSync, readlinkSync } from "node:fs";
import { lstat, readdir, readFile, rm } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { basename, join } from "node:path";
import { orElse } from "../../core/or-else.ts";

/** Containers and machines may share a temporary folder. A process id means something only in its own namespace. */
const NAMESPACE = `${hostname()} ${orElse(() => readlinkSync("/proc/self/ns/pid"), "")}`;
const PREFIX = `idemproof-list-${createHash("sha256").update(NAMESPACE).digest("hex").slice(0, 8)}-`;

/** The path of the list of the reaper with this process id. */
export function listOf(pid: number): string {
  return join(tmpdir(), `${PREFIX}${pid}`);
}

/** A list that cannot be written costs only the later cleanup. */
export function addToList(directory: string): void {
  orElse(() => appendFileSync(listOf(process.pid), `${directory}\n`, { mode: 0o600 }), undefined);
}

/** Removes the directories and the list of each dead reaper of this user. Never rejects: the next run tries again. */
export async function removeAbandoned(): Promise<void> {
  const names = await readdir(tmpdir()).catch(() => []);
  const pids = names.flatMap((name) => (name.startsWith(PREFIX) ? Number(name.slice(PREFIX.length)) : []));
  await Promise.allSettled(pids.filter(isDead).map((pid) => removeListed(listOf(pid))));
}

function isDead(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

async function removeListed(list: string): Promise<void> {
  const facts = await lstat(list);
  if (!facts.isFile() || facts.uid !== process.getuid?.()) return;
  // The last line is empty, or a full disk has cut it.
  for (const directory of (await readFile(list, "utf8")).split("\n").slice(0, -1))
    if (/^idemproof-.*-\w{6}$/.test(basename(directory))) await rm(directory, { recursive: true, force: true });
  await rm(list);
}
