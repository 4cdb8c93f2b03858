/**
 * Ctrl-C and `kill` end every command within ten seconds. A command that has asked for `interruption()` first gets time
 * to stop what it started, and to judge what it recorded. Any other command ends at once.
 *
 * This file is loaded before all packages, so it imports none.
 */
import { setMaxListeners } from "node:events";
import { closeSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { exitCodes } from "../../core/exit.ts";
import { allStopped } from "../../operations/run/wind-down.ts";
import { OVERDUE, SAME_SIGNAL_MS, SIGNALS, type ToWatchdog, WIND_DOWN_MS } from "./interruption-rules.ts";

const controller = new AbortController();
// Disables Node's listener leak warning, because every server of every environment listens to this signal.
setMaxListeners(0, controller.signal);

let watchdog: Worker | undefined;
let windsDown = false;
let isUsualEnd = false;
let isExiting = false;
let firstSignalAt: number | undefined;
let advice = (): readonly string[] => [];

/** Installs the signal handlers and starts the watchdog thread. Call it once, before anything else. */
export function watchSignals(): void {
  for (const signal of SIGNALS) process.on(signal, onSignal);
  process.on(OVERDUE, leaveComputation);
  // An empty `env` stops the thread from loading the modules that NODE_OPTIONS preloads.
  const options = { execArgv: ["--expose-internals"], env: {} };
  try {
    watchdog = new Worker(new URL("./watchdog.js", import.meta.url), options);
    // Ignores a failed watchdog. Signals still work without it, unless the main thread is busy.
    watchdog.on("error", () => undefined);
    watchdog.unref();
  } catch {
    // Continue without the watchdog if Node.js does not permit threads.
  }
}

/**
 * Returns a signal that aborts on the first SIGINT or SIGTERM. A second one ends the process at once, and the cleanup
 * process (reaper) stops what is left.
 */
export function interruption(): AbortSignal {
  windsDown = true;
  tell("winds-down");
  return controller.signal;
}

/**
 * Makes a signal the normal way to end the command, so that it does not change the exit code. Call it once the command
 * only waits to be stopped.
 */
export function expectSignal(): void {
  isUsualEnd = !controller.signal.aborted;
}

/**
 * Yields a full turn of the event loop, so that pending signals are delivered. Call it between computing a verdict and
 * printing it.
 */
export async function seeSignals(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/** Sets the advice to print if an interrupted command must exit before it has written its reports. */
export function adviseAtDeadline(lines: () => readonly string[]): void {
  advice = lines;
}

/** Call it when the command is over. After a signal, work that still hangs must not keep the process alive. */
export async function exitIfInterrupted(): Promise<void> {
  if (!controller.signal.aborted) return;
  await allStopped();
  const streams = [process.stdout, process.stderr];
  await Promise.all(streams.map((stream) => new Promise((resolve) => stream.write("", resolve))));
  exit();
}

function onSignal(): void {
  firstSignalAt ??= performance.now();
  if (!windsDown || performance.now() - firstSignalAt > SAME_SIGNAL_MS) leave();
  tell("signal");
  setTimeout(leave, WIND_DOWN_MS).unref();
  controller.abort();
}

/**
 * Exits at once. Exit handlers write the last history events, and the cleanup process (reaper) stops what the run
 * started.
 */
function leave(): never {
  isExiting = true;
  const overProgress = process.stderr.isTTY ? "\r\u001b[2K" : "";
  console.error([`${overProgress}idemproof: interrupted`, ...(windsDown ? advice() : [])].join("\n"));
  exit();
}

function leaveComputation(): void {
  if (isExiting) return;
  // Close stderr, because Node.js would wrongly print that it is waiting for a debugger.
  process.once("exit", () => closeSync(process.stderr.fd));
  leave();
}

function exit(): never {
  isExiting = true;
  process.exit(isUsualEnd ? process.exitCode : exitCodes.interrupted);
}

function tell(message: ToWatchdog): void {
  watchdog?.postMessage(message);
}
