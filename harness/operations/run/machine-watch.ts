/** Records when the machine has too little CPU, because a correct target then runs into its own timeouts. */
import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { BUSY_LAG_MS, BUSY_THREADS_PER_CORE, STALL_MS } from "../../model/run/tolerances.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Stage } from "./stage.ts";

const SAMPLE_EVERY_MS = 100;
const LOAD_FILE = "/proc/loadavg";

/**
 * Starts sampling the machine's load. The returned function stops sampling and records the overloaded periods in the
 * history.
 */
export function watchMachine({ journal, now }: Pick<Stage, "journal" | "now">): () => void {
  const threadsMax = Math.max(1, cpus().length) * BUSY_THREADS_PER_CORE;
  const spans: { readonly from: Micros; until: Micros; readonly isStall?: true }[] = [];
  let until = now();
  const timer = setInterval(() => {
    const from = until;
    until = now();
    const isLate = until - from >= (SAMPLE_EVERY_MS + BUSY_LAG_MS) * 1000;
    if (!isLate && runnableThreads() < threadsMax) return;
    const last = spans.at(-1);
    if (until - from >= (SAMPLE_EVERY_MS + STALL_MS) * 1000) spans.push({ from, until, isStall: true });
    else if (last?.until === from && !last.isStall) last.until = until;
    else spans.push({ from, until });
  }, SAMPLE_EVERY_MS).unref();
  return () => {
    clearInterval(timer);
    if (spans.length > 0) journal.record({ type: "busy", at: now(), spans });
  };
}

/**
 * Only Linux reports the current number of runnable threads. The load average is no substitute, because it lags by a
 * minute.
 */
function runnableThreads(): number {
  return existsSync(LOAD_FILE) ? Number(/(\d+)\//.exec(readFileSync(LOAD_FILE, "latin1"))?.[1] ?? 0) : 0;
}
