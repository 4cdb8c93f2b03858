/** How much CPU time a process and its children have used. Unlike a response time, it is the same on a busy machine. */
import { readdirSync, readFileSync } from "node:fs";

/** Linux reports times in hundredths of a second, whatever its own tick is. */
const TICK_MS = 10;

/** `group`: the id of the process group. Null: this system has no `/proc`. */
export function cpuMsOfGroup(group: number): number | null {
  if (process.platform !== "linux") return null;
  const members = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(statOf)
    .filter((fields) => fields[2] === group);
  // Its own time in user and kernel mode, and that of its children that have ended. See proc_pid_stat(5).
  return TICK_MS * members.flatMap((fields) => fields.slice(11, 15)).reduce((sum, ticks) => sum + ticks, 0);
}

/** The fields after the name, which may contain anything. Empty for a process that has ended meanwhile. */
function statOf(pid: string): readonly number[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "latin1");
    return text
      .slice(text.lastIndexOf(")") + 2)
      .split(" ")
      .map(Number);
  } catch {
    return [];
  }
}
