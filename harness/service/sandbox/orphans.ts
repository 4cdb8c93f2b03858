/**
 * Many systems let only ancestors read a process's memory. So the reaper adopts orphaned processes. It must then reap
 * them, as `init` does, or their pid files would still seem in use.
 */
import koffi from "koffi";
import { childrenByParent } from "../process/process-group.ts";

const SET_CHILD_SUBREAPER = 36;
const WNOHANG = 1;

const libc = koffi.load("libc.so.6");
const prctl = libc.func("int prctl(int option, ulong a, ulong b, ulong c, ulong d)");
const waitpid = libc.func("int waitpid(int pid, void *status, int options)");

export function adoptOrphans(): void {
  prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0);
}

/**
 * Skips `started`, the children that Node.js reaps. Node.js would never see the exit of a child that is reaped here.
 */
export function reapOrphans(started: ReadonlySet<number>): void {
  for (const pid of childrenByParent().get(process.pid) ?? []) if (!started.has(pid)) waitpid(pid, null, WNOHANG);
}
