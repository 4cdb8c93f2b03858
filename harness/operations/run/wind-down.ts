/** After an interrupt, reports are written without waiting for a hanging step or for the servers to stop. */
import { addAbortListener } from "node:events";

/** The total time that all steps get after an interrupt. Most need less than a tenth of it. */
const STEPS_MS = 2_000;

const deadlines = new WeakMap<AbortSignal, Promise<void>>();
const shutdowns = new Set<Promise<unknown>>();

/** Waits for `work`, but at most `STEPS_MS` after the signal is aborted. */
export async function unlessOverdue(work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  const deadline =
    deadlines.get(signal) ??
    new Promise<void>((resolve) => addAbortListener(signal, () => setTimeout(resolve, STEPS_MS).unref()));
  deadlines.set(signal, deadline);
  await Promise.race([work, deadline]);
}

/** Wraps the servers so that disposal stops waiting for their shutdown when the signal is aborted. */
export function stoppedBesideReports(servers: AsyncDisposable, signal: AbortSignal): AsyncDisposable {
  return {
    async [Symbol.asyncDispose]() {
      const aborted = new Promise((resolve) => addAbortListener(signal, resolve));
      const shutdown = Promise.resolve(servers[Symbol.asyncDispose]()).finally(() => shutdowns.delete(shutdown));
      shutdowns.add(shutdown);
      await Promise.race([shutdown, aborted]);
    },
  };
}

/** Resolves when the servers of all interrupted runs have stopped. */
export async function allStopped(): Promise<void> {
  await Promise.allSettled(shutdowns);
}
