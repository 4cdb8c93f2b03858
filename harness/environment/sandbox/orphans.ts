/**
 * Many systems show the memory of a process only to its ancestors. So the reaper becomes the parent of each process
 * whose own parent has ended, and must then wait for it, as `init` does. Otherwise a pid file would still seem in use.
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

/** `started`: the children that Node.js waits for. It would never see the end of one that is waited for here. */
export function reapOrphans(started: ReadonlySet<number>): void {
  for (const pid of childrenByParent().get(process.pid) ?? []) if (!started.has(pid)) waitpid(pid, null, WNOHANG);
}
