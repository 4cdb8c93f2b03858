/** Reads the CPU time, state, and children of processes from Linux's `/proc`. */
import { readdirSync } from "node:fs";
import { grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import { fileText } from "../machine/files.ts";

/** Linux reports times in hundredths of a second, whatever its own tick is. */
const TICK_MS = 10;

/**
 * The CPU time of a process group, or null without `/proc`. Unlike a response time, it is the same on a busy machine.
 */
export function cpuMsOfGroup(group: number): number | null {
  return cpuMsOf(membersOf(group));
}

/** The CPU time of a process and all its descendants, in any group. */
export function cpuMsOfTree(pid: number): number | null {
  return cpuMsOf(withDescendants([pid]).map(String));
}

function cpuMsOf(pids: readonly string[]): number | null {
  if (process.platform !== "linux") return null;
  // Sum each process's user and kernel time, and that of its exited children. See proc_pid_stat(5).
  const times = pids.flatMap((pid) => statOf(pid).slice(11, 15));
  return TICK_MS * times.reduce((sum, ticks) => sum + Number(ticks), 0);
}

/** Whether all threads have stopped, which takes a moment after SIGSTOP. Also true on a system without `/proc`. */
export function isGroupStopped(group: number): boolean {
  const threads = membersOf(group).flatMap((pid) => idsIn(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`));
  return threads.every((thread) => !/[RSD]/.test(statOf(thread)[0] ?? ""));
}

/** The children of each process, including zombies. */
export function childrenByParent(): ReadonlyMap<number, readonly number[]> {
  return grouped(idsIn("/proc").map(Number), (pid) => Number(statOf(String(pid))[1]));
}

/** The process group of a process or a thread. */
export function groupOf(id: number): number {
  return Number(statOf(String(id))[2]);
}

/** The members of process groups, and all their descendants. */
export function treeOf(...groups: readonly number[]): readonly number[] {
  return withDescendants(membersOf(...groups).map(Number));
}

/** The processes of `treeOf`, without zombies, and without the shells that only wait for their children. */
export function workingMembersOf(group: number): readonly number[] {
  const tree = treeOf(group).filter((pid) => statOf(String(pid))[0] !== "Z");
  const parents = tree.map((pid) => Number(statOf(String(pid))[1]));
  return tree.filter((pid) => !(parents.includes(pid) && /^(ba|da|a|z)?sh$/m.test(fileText(`/proc/${pid}/comm`))));
}

function withDescendants(pids: readonly number[]): readonly number[] {
  const children = childrenByParent();
  const tree = new Set(pids);
  for (const pid of tree) for (const child of children.get(pid) ?? []) tree.add(child);
  return [...tree];
}

function membersOf(...groups: readonly number[]): readonly string[] {
  return idsIn("/proc").filter((pid) => groups.includes(Number(statOf(pid)[2])));
}

/** The numbered entries of a folder in `/proc`: processes, threads, or descriptors. */
export function idsIn(folder: string): readonly string[] {
  return orElse(() => readdirSync(folder), []).filter((name) => /^\d+$/.test(name));
}

/**
 * The fields of `/proc/PID/stat` after the process name, which may contain any character. Empty if the process has
 * exited.
 */
function statOf(pid: string): readonly string[] {
  const text = fileText(`/proc/${pid}/stat`);
  return text === "" ? [] : text.slice(text.lastIndexOf(")") + 2).split(" ");
}
