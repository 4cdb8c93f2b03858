import { orElse } from "../../core/or-else.ts";

/** Returns false if the process has exited. A negative `pid` means a process group. The signal 0 only checks. */
export function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  return orElse<boolean>(() => process.kill(pid, signal), false);
}
