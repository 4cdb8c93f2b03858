/** After a signal, the reports come first: they wait neither for a step that hangs nor for the servers to stop. */
import { addAbortListener } from "node:events";

/** All steps of a run share this time after its signal. Most end within a tenth of it. */
const STEPS_MS = 2_000;

const deadlines = new WeakMap<AbortSignal, Promise<void>>();
const shutdowns = new Set<Promise<unknown>>();

/** Waits for the work, but not beyond the time that the steps have after the signal. */
export async function unlessOverdue(work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  const deadline =
    deadlines.get(signal) ??
    new Promise<void>((resolve) => addAbortListener(signal, () => setTimeout(resolve, STEPS_MS).unref()));
  deadlines.set(signal, deadline);
  await Promise.race([work, deadline]);
}

/** Disposes of the servers, and waits for that only until the signal. */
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
