/** Ctrl-C and `kill` end a run cleanly: it stops what it started, and judges what it recorded. */
import { setMaxListeners } from "node:events";

/** Aborted by the first SIGINT or SIGTERM. A second one ends the process at once, and the reaper cleans up. */
export function interruption(): AbortSignal {
  const controller = new AbortController();
  // Every server of every environment listens to this signal. Node would warn about a leak with so many listeners.
  setMaxListeners(0, controller.signal);
  const signals = ["SIGINT", "SIGTERM"] as const;
  const stop = (): void => {
    for (const signal of signals) process.off(signal, stop);
    controller.abort();
  };
  for (const signal of signals) process.on(signal, stop);
  return controller.signal;
}
