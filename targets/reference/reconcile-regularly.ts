/** Reconciles held keys again and again until the process gets a signal to end. */
import { setTimeout as sleep } from "node:timers/promises";
import { book } from "./charges/charge.ts";
import { failpointOf } from "./failpoints.ts";
import { type ReconcileOptions, type ReconcilerSteps, reconcile } from "./idempotency/reconcile.ts";
import { MIGRATIONS, migrate } from "./migrate.ts";
import { openPool } from "./pool.ts";
import { askProcessor } from "./processor/ask.ts";
import { reconcilerSettingsOf } from "./settings.ts";

export async function reconcileRegularly(steps?: Partial<ReconcilerSteps>): Promise<void> {
  const settings = reconcilerSettingsOf(process.env);
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => stop.abort());
  const pool = openPool(settings);
  // This process may start before the service.
  await migrate(pool, MIGRATIONS);
  const { reconcileEveryMs: everyMs, reconcileTries: triesMax, failpointsUrl, replica } = settings;
  const failpoints = failpointsUrl === null ? null : { url: failpointsUrl, replica: replica || "reconciler" };
  const options: ReconcileOptions = {
    ...settings,
    pool,
    everyMs,
    triesMax,
    processor: { url: settings.processorUrl, timeoutMs: settings.processorTimeoutMs },
    onTaken: (key) => failpointOf(failpoints, key, "reconciling"),
    effect: (intent) => (transaction, outcome) => book(transaction, intent, outcome),
    onError: (error) => console.error("a key could not be reconciled:", error),
    signal: stop.signal,
    steps: { ask: askProcessor, ...steps },
  };
  while (!stop.signal.aborted) {
    // If the database is down, it may be up again in the next round.
    await reconcile(options).catch((error: unknown) => console.error("reconciliation failed:", error));
    // Aborting ends the wait early, which is not an error.
    await sleep(everyMs, undefined, { signal: stop.signal }).catch(() => undefined);
  }
  await pool.end();
}
