/**
 * The conditional takeover gives a record a new holder if the lease is over, if the last attempt failed before any
 * effect, or if the retention is over. Of several attempts that saw the same token, the first one wins. A previous
 * holder that resumes later finds another token, and can complete nothing.
 *
 * An operation in progress keeps its recovery point. After the first point it can only be resumed by the same request,
 * however old it is. All others start again, and after the retention the key stands for a new operation.
 *
 * A locked row is about to be completed, so the statement skips it. Waiting would hold a connection for each retry, and
 * when the pool has none left, the whole service would stop.
 */
import type { Pool } from "pg";
import type { Claim, Durations, KeyIdentity, KeyRecord, Outcome, Progress } from "./record.ts";

const TAKE_OVER = `
  with free as materialized (
    select from idempotency_keys where scope = $1 and key = $2 for update skip locked
  )
  update idempotency_keys
  set fencing_token = nextval('fencing_tokens'), request_hash = $4, state = 'in_progress',
    recovery_point = case when state = 'in_progress' then recovery_point else 'claimed' end,
    lease_expires_at = clock_timestamp() + $5 * interval '1 ms',
    created_at = case when expires_at <= clock_timestamp() and (state <> 'in_progress' or recovery_point = 'claimed')
      then clock_timestamp() else created_at end,
    expires_at = clock_timestamp() + $6 * interval '1 ms',
    response_status = null, response_headers = null, response_body = null
  where scope = $1 and key = $2 and fencing_token = $3 and exists (select from free)
    and case state
      when 'in_progress' then lease_expires_at <= clock_timestamp() and (recovery_point = 'claimed' or request_hash = $4)
      when 'failed_retryable' then true
      else expires_at <= clock_timestamp()
    end
  returning fencing_token, recovery_point, downstream_key, downstream_outcome`;

interface Row {
  fencing_token: string;
  recovery_point: Progress["point"];
  downstream_key: string | null;
  downstream_outcome: Outcome | null;
}

/** Returns null if another attempt was faster, or if the holder has finished. */
export function takeOver(
  pool: Pool,
  identity: KeyIdentity,
  seen: Pick<KeyRecord, "fencingToken">,
  requestHash: string,
  durations: Durations,
): Promise<Claim | null> {
  return takeOverBy(TAKE_OVER, pool, identity, seen, requestHash, durations);
}

/** For other statements that return the same columns. */
export async function takeOverBy(
  statement: string,
  pool: Pool,
  { scope, key }: KeyIdentity,
  seen: Pick<KeyRecord, "fencingToken">,
  requestHash: string,
  { leaseMs, retentionMs }: Durations,
): Promise<Claim | null> {
  const values = [scope, key, seen.fencingToken, requestHash, leaseMs, retentionMs];
  const { rows } = await pool.query<Row>(statement, values);
  const [row] = rows;
  return row === undefined ? null : { scope, key, fencingToken: row.fencing_token, progress: progressOf(row) };
}

function progressOf({
  recovery_point: point,
  downstream_key: downstreamKey,
  downstream_outcome: outcome,
}: Row): Progress {
  switch (point) {
    case "claimed":
      return { point };
    case "intent-recorded":
      if (downstreamKey === null) throw new Error("An intent was recorded without a key for the processor");
      return { point, downstreamKey };
    case "outcome-recorded":
      if (outcome === null) throw new Error("The recovery point says that an outcome was recorded, but there is none");
      return { point, outcome };
  }
}
