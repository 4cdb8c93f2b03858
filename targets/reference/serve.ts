/**
 * Opens the database and listens until the process gets a signal to end. HTTP/2 has a second port and a second service.
 */
import "./navigator.ts";
import type { Pool } from "pg";
import { buildApp } from "./app.ts";
import { cleanUp } from "./idempotency/clean-up.ts";
import type { Steps } from "./idempotency/steps.ts";
import { MIGRATIONS, migrate } from "./migrate.ts";
import { periodMsOf } from "./partitioned-keys/partitions.ts";
import { partitionedSteps } from "./partitioned-keys/steps.ts";
import { openPool } from "./pool.ts";
import { type Settings, settingsOf } from "./settings.ts";

/** `closed` runs when the service has closed, for what the steps have opened. */
export async function serve(steps?: Partial<Steps>, closed?: () => Promise<void>): Promise<void> {
  const settings = settingsOf(process.env);
  const pool = openPool(settings);
  await migrate(pool, MIGRATIONS);
  await serveWith(settings, pool, { ...storeSteps(settings), ...steps }, closed);
}

/** For another store: its tables are there. */
export async function serveWith(
  settings: Settings,
  pool: Pool,
  steps: Partial<Steps>,
  closed = async (): Promise<void> => undefined,
): Promise<void> {
  const options = { ...settings, pool, steps };
  const app = await buildApp({ ...options, http2: false });
  await app.listen({ port: settings.port, host: "127.0.0.1" });
  // One cleanup is enough for a process.
  const withoutCleanUp = { ...options, steps: { ...steps, cleanUp: async () => 0 } };
  const second = settings.http2Port === null ? null : await buildApp({ ...withoutCleanUp, http2: true });
  if (second) await second.listen({ port: settings.http2Port ?? 0, host: "127.0.0.1" });

  const close = async (): Promise<void> => {
    await Promise.all([app.close(), second?.close()]);
    await Promise.all([pool.end(), closed()]);
  };
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => void close());
}

function storeSteps({ keyStore, retentionMs, cleanUpBatchRows: batchRows }: Settings): Partial<Steps> {
  return keyStore === "partitioned"
    ? partitionedSteps(periodMsOf(retentionMs))
    : { cleanUp: (pool, signal) => cleanUp(pool, { batchRows, signal }) };
}
