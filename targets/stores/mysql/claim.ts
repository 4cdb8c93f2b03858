/**
 * The claim: the unique key lets one insert win, and every other one fails with error 1062. The select before it does
 * not lock. An insert of a key that is being completed would wait for the end of that transaction.
 */
import { randomUUID } from "node:crypto";
import type { Pool } from "pg";
import type { ClaimResult } from "../../reference/idempotency/claim.ts";
import type { Durations, KeyIdentity, KeyRecord } from "../../reference/idempotency/record.ts";
import { DEADLOCK, DUPLICATE, hasCode } from "./errors.ts";

const FIND = `
  select request_hash, state, fencing_token,
    timestampdiff(microsecond, utc_timestamp(6), lease_expires_at) / 1000 as lease_left_ms,
    expires_at <= utc_timestamp(6) as is_expired, response_status, response_headers, response_body
  from idempotency_keys where scope = $1 and \`key\` = $2`;

export const INSERT = `
  insert into idempotency_keys (scope, \`key\`, request_hash, state, fencing_token, lease_expires_at, expires_at)
  values ($1, $2, $3, 'in_progress', $4,
    utc_timestamp(6) + interval $5 microsecond, utc_timestamp(6) + interval $6 microsecond)`;

interface Row {
  request_hash: string;
  state: KeyRecord["state"];
  fencing_token: string;
  lease_left_ms: string;
  is_expired: number | string;
  response_status: number | null;
  response_headers: string | null;
  response_body: string | null;
}

/** Each further try means that another claim was committed or removed meanwhile. */
const TRIES = 10;

export async function claim(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  { leaseMs, retentionMs }: Durations,
): Promise<ClaimResult> {
  const { scope, key } = identity;
  const fencingToken = randomUUID();
  for (let tries = 0; tries < TRIES; tries += 1) {
    const record = await find(pool, identity);
    if (record !== null) return { won: false, record };
    try {
      await pool.query(INSERT, [scope, key, requestHash, fencingToken, leaseMs * 1000, retentionMs * 1000]);
      return { won: true, claim: { scope, key, fencingToken } };
    } catch (error) {
      if (!hasCode(error, DUPLICATE) && !hasCode(error, DEADLOCK)) throw error;
    }
  }
  throw new Error(`The key was claimed and removed ${TRIES} times in a row`);
}

export async function find(pool: Pick<Pool, "query">, { scope, key }: KeyIdentity): Promise<KeyRecord | null> {
  const { rows } = await pool.query<Row>(FIND, [scope, key]);
  const [row] = rows;
  return row === undefined ? null : recordOf(row);
}

function recordOf(row: Row): KeyRecord {
  const { response_status: status, response_headers: headers, response_body: body } = row;
  const isAnswered = status !== null && headers !== null && body !== null;
  return {
    requestHash: row.request_hash,
    state: row.state,
    fencingToken: row.fencing_token,
    leaseLeftMs: Number(row.lease_left_ms),
    isExpired: Number(row.is_expired) === 1,
    answer: isAnswered ? { status, headers: JSON.parse(headers) as Record<string, string>, body } : null,
  };
}
