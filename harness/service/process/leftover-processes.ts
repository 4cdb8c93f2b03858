/**
 * Kills a run's processes that have left their process group, as daemons do. They are found by the run's marker in
 * their initial environment, or by their working directory, because PostgreSQL overwrites its environment. This works
 * only on Linux. Elsewhere only the process groups are killed.
 */
import { readdir, readFile, readlink } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { sendSignal } from "./send-signal.ts";

/** The environment variable that tags each process with the id of its run. */
export const MARKER = "IDEMPROOF_RUN";

/** The search repeats until it finds no process, because one may start a child between the search and the signal. */
const LOOKS_MAX = 50;
const BETWEEN_LOOKS_MS = 10;

export async function endLeftovers(marker: string, directories: readonly string[]): Promise<void> {
  for (let looks = 0; looks < LOOKS_MAX; looks += 1) {
    const left = await processesOf(marker, directories);
    if (left.length === 0) return;
    for (const pid of left) sendSignal(pid, "SIGKILL");
    await sleep(BETWEEN_LOOKS_MS);
  }
}

async function processesOf(marker: string, directories: readonly string[]): Promise<readonly number[]> {
  const names = await readdir("/proc").catch(() => []);
  const others = names.filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  const belong = await Promise.all(others.map((pid) => belongsToRun(pid, marker, directories)));
  return others.filter((_, index) => belong[index]).map(Number);
}

async function belongsToRun(pid: string, marker: string, directories: readonly string[]): Promise<boolean> {
  const environment = await readFile(`/proc/${pid}/environ`, "utf8").catch(() => "");
  if (`\0${environment}\0`.includes(`\0${MARKER}=${marker}\0`)) return true;
  const current = await readlink(`/proc/${pid}/cwd`).catch(() => "");
  return directories.some((directory) => current === directory || current.startsWith(`${directory}/`));
}
