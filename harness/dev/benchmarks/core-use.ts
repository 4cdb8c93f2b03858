/** Reads the CPU time of a process from /proc on Linux. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** Returns the CPU seconds that the process has used, or null on systems without /proc. */
export function coreSecondsOf(pid: number): number | null {
  return secondsIn(pid, ["utime", "stime"]);
}

/** Returns the CPU seconds of all child processes that have exited. */
export function coreSecondsOfEnded(): number | null {
  return secondsIn(process.pid, ["cutime", "cstime"]);
}

/**
 * Field indexes in /proc/<pid>/stat (proc(5)). They start after the process name, which is in parentheses and may
 * contain spaces.
 */
const POSITIONS = { utime: 11, stime: 12, cutime: 13, cstime: 14 } as const;

function secondsIn(pid: number, fields: readonly (keyof typeof POSITIONS)[]): number | null {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    // Only Linux has /proc. On other systems, the benchmark prints no CPU figure.
    return null;
  }
  const values = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields.reduce((sum, field) => sum + Number(values[POSITIONS[field]]), 0) / ticksPerSecond();
}

let ticks: number | undefined;

function ticksPerSecond(): number {
  ticks ??= Number(execFileSync("getconf", ["CLK_TCK"], { encoding: "utf8" }));
  return ticks;
}
