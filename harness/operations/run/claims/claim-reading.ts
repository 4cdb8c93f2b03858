/** Reads the expiry of a key's claim from the watched stores, and backdates the claim to simulate elapsed time. */

import type { Claim } from "../../../model/run/blocked-key.ts";
import { REDIS_TABLE } from "../../../model/run/writes.ts";
import type { Attempt, Micros } from "../../../model/target/operation.ts";
import { age, type ClaimRow } from "../../probes/tables/claim-rows.ts";
import type { GivenUp } from "../sending/retrying-client.ts";
import type { Stage } from "../stage.ts";

/** A timestamp less than this far ahead of its write is not an expiry. It is the write time, perhaps rounded up. */
const STAMP_MS = 1_000;

export async function rowsOf({ state }: Stage, attempt: Attempt): Promise<readonly ClaimRow[]> {
  return (await state.tables?.claimRows(attempt)) ?? [];
}

/**
 * Returns the key's rows as they were at the last retry, if a later fault may have erased the key from Redis or from an
 * unwatched store. Otherwise returns null.
 */
export async function lostRowsOf(
  stage: Stage,
  { attempt, retriedAt }: GivenUp,
  present: readonly ClaimRow[],
): Promise<readonly ClaimRow[] | null> {
  const agoMs = (stage.now() - retriedAt) / 1000;
  if ((stage.state.healedAt ?? -Infinity) < performance.now() - agoMs) return null;
  const earlier = (await stage.state.tables?.claimRows(attempt, Date.now() - agoMs)) ?? [];
  const isLost = ({ table: { name } }: ClaimRow): boolean =>
    name.startsWith(REDIS_TABLE) && !present.some(({ table }) => table.name === name);
  return earlier.length === 0 || earlier.some(isLost) ? earlier : null;
}

/** Returns null if no watched row holds the key. `retriedAt` is the time at which the last retry began. */
export function claimIn(rows: readonly ClaimRow[], retriedAt: Micros, { now }: Pick<Stage, "now">): Claim | null {
  const startMs = Date.now() - now() / 1000;
  const times = rows.flatMap(({ table, times: own }) =>
    own.map(({ ms, writtenMs }) => ({
      table: table.name,
      lastsMs: Math.round(ms - writtenMs),
      at: Math.round((ms - startMs) * 1000),
    })),
  );
  // Only times well in the future count as an expiry, because a retry may write its own time into the row.
  const ahead = times.filter(({ at, lastsMs }) => at > retriedAt && lastsMs > STAMP_MS);
  const [next] = ahead.sort((one, other) => one.at - other.at);
  const table = next?.table ?? rows[0]?.table.name;
  if (table === undefined) return null;
  return {
    table,
    ...(next && { expiry: { lastsMs: next.lastsMs, at: next.at } }),
    hasStart: ahead.length < times.length,
  };
}

/**
 * Backdates the timestamps in the rows. Returns false if there are none, or if one did not move, as when a trigger
 * resets it.
 */
export async function ageClaim(
  stage: Stage,
  attempt: Attempt,
  rows: readonly ClaimRow[],
  ms: number,
): Promise<boolean> {
  const timed = rows.map(withoutTtl).filter(({ times }) => times.length > 0);
  if (timed.length === 0 || timed.some(({ log }) => log.rewrite === undefined)) return false;
  // Ignore errors here. The read below detects a row that was not changed.
  for (const row of timed) await age(row, ms).catch(() => undefined);
  const after = (await rowsOf(stage, attempt)).map(withoutTtl);
  return timed.every((row) => {
    const same = after.find(({ log, table }) => log === row.log && table.name === row.table.name);
    return same === undefined || same.times.every((time, index) => time.ms < (row.times[index]?.ms ?? 0) - ms / 2);
  });
}

/** Leaves out a Redis TTL. Redis enforces the TTL itself, so it needs no test. */
function withoutTtl(row: ClaimRow): ClaimRow {
  if (!row.table.name.startsWith(REDIS_TABLE)) return row;
  return { ...row, times: row.times.filter(({ column }) => column !== "expires_at") };
}
