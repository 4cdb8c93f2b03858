/**
 * Defect: the key records are in an unlogged table. After a crash of the database they are gone, but their effects are
 * still in the ledger. Every retry of an earlier request executes again.
 *
 * In the wild: keys in Redis without an append-only file, or with one that is written once a second. Also unlogged
 * tables and `synchronous_commit = off`, because "keys are only a cache".
 *
 * Why it looks right: it is faster, and nothing is lost when the service crashes or restarts. The database hardly ever
 * crashes.
 */
import { MIGRATIONS, migrate } from "../../reference/migrate.ts";
import { openPool } from "../../reference/pool.ts";
import { serve } from "../../reference/serve.ts";
import { settingsOf } from "../../reference/settings.ts";

/** Changes nothing if the other replica was faster. */
async function makeRecordsUnlogged(): Promise<void> {
  const pool = openPool(settingsOf(process.env));
  await migrate(pool, MIGRATIONS);
  await pool.query("alter table idempotency_keys set unlogged");
  await pool.end();
}

await makeRecordsUnlogged();
await serve();
