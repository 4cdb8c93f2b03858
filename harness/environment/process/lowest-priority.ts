/** Lets a process of the environment use only the processor time that the scenarios leave. */
import { readdir, writeFile } from "node:fs/promises";
import { constants, setPriority } from "node:os";

const LOWEST = constants.priority.PRIORITY_LOW;

/** Never throws: the process may have ended, and only Linux has these files. */
export async function giveLowestPriority(pid: number): Promise<void> {
  // On Linux each thread has its own priority.
  const threads = await readdir(`/proc/${pid}/task`).catch(() => [pid]);
  await Promise.allSettled([
    ...threads.map(async (thread) => setPriority(Number(thread), LOWEST)),
    // Also lower the autogroup's priority, because Linux may first divide CPU time among sessions. See sched(7).
    writeFile(`/proc/${pid}/autogroup`, String(LOWEST)),
  ]);
}
