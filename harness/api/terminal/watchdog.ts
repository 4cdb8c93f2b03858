/**
 * The thread that enforces the deadline of `interruption.ts` while the main thread is busy, such as when it judges a
 * long history. Node.js runs no signal listeners or timers during that time.
 */
import { createRequire } from "node:module";
import { parentPort } from "node:worker_threads";
import { OVERDUE, SAME_SIGNAL_MS, SIGNALS, type ToWatchdog, WIND_DOWN_MS } from "./interruption-rules.ts";

/** If the main thread has not exited this long after the deadline, the watchdog treats it as busy and ends it. */
const REACTION_MS = 200;
/**
 * The delay before SIGKILL. Nothing else stops a main thread that is blocked in a system call, such as a read from an
 * idle pipe.
 */
const KILL_AFTER_MS = 2_400;

let windsDown = false;
let firstSignalAt: number | undefined;

parentPort?.on("message", (message: ToWatchdog) => {
  if (message === "winds-down") windsDown = true;
  else if (firstSignalAt === undefined) onSignal();
});
listenForSignals();

/**
 * Uses an internal API, because Node.js has no public way to deliver a signal to a thread. If that API stops working,
 * the deadline starts only when the main thread sees the signal.
 */
function listenForSignals(): void {
  try {
    const { startListeningIfSignal } = createRequire(import.meta.url)("internal/process/signal");
    for (const signal of SIGNALS) {
      process.on(signal, onSignal);
      startListeningIfSignal(signal);
    }
  } catch {
    // Continues without the internal API, because the main thread still forwards each signal that it sees.
  }
}

function onSignal(): void {
  firstSignalAt ??= performance.now();
  const hasTime = windsDown && performance.now() - firstSignalAt <= SAME_SIGNAL_MS;
  const deadlineMs = hasTime ? WIND_DOWN_MS : 0;
  setTimeout(endMainThread, deadlineMs + REACTION_MS);
  setTimeout(() => process.kill(process.pid, "SIGKILL"), deadlineMs + KILL_AFTER_MS);
}

/** Ends a busy main thread through the inspector, which can run code there even during a loop. This opens no port. */
async function endMainThread(): Promise<void> {
  // Some builds of Node.js have no inspector.
  const inspector = await import("node:inspector").catch(() => null);
  if (inspector === null) return;
  const session = new inspector.Session();
  session.connectToMainThread();
  session.post("Runtime.evaluate", { expression: `process.emit("${OVERDUE}")` });
  session.disconnect();
}
