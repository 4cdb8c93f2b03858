/** Gives a process the lowest CPU priority, so that it does not slow the running scenarios. */
import { readdir, writeFile } from "node:fs/promises";
import { constants, setPriority } from "node:os";

const LOWEST = constants.priority.PRIORITY_LOW;

/** Ignores all errors, because the process may have exited and only Linux has `/proc`. */
export async function giveLowestPriority(pid: number): Promise<void> {
  // On Linux each thread has its own priority.
  const threads = await readdir(`/proc/${pid}/task`).catch(() => [pid]);
  await Promise.allSettled([
    ...threads.map(async (thread) => setPriority(Number(thread), LOWEST)),
    // Also lower the autogroup's priority, because Linux may first divide CPU time among sessions. See sched(7).
    writeFile(`/proc/${pid}/autogroup`, String(LOWEST)),
  ]);
}
