/**
 * Defect: a claim never ends. If its holder dies before the response, the record stays "in progress" forever. Every
 * retry gets a 409 that asks it to retry later, and none ever gets a final response.
 *
 * In the wild: tables with a status but without the time of the claim, and locks without an expiry. Some had one, until
 * a slow handler took longer.
 *
 * Why it looks right: the handler always ends the claim, even in a `finally`. But a killed process runs no `finally`.
 */
import type { Pool } from "pg";
import { type Decision, decide } from "../../reference/idempotency/decide.ts";
import type { KeyRecord } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

/** A record in progress is always a conflict, however old it is. */
function decideWithoutLease(record: KeyRecord, requestHash: string): Decision {
  if (record.state !== "in_progress") return decide(record, requestHash);
  return record.requestHash === requestHash ? "conflict" : "mismatch";
}

/** Without leases, dead and live claims look the same. So the cleanup keeps both. */
async function cleanUpAnswers(pool: Pool): Promise<number> {
  const { rowCount } = await pool.query(
    "delete from idempotency_keys where state <> 'in_progress' and expires_at <= clock_timestamp()",
  );
  return rowCount ?? 0;
}

await serve({ decide: decideWithoutLease, cleanUp: cleanUpAnswers });
