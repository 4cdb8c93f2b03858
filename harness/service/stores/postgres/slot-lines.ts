/**
 * Reads the next lines from a replication slot. PostgreSQL ends a batch only at a commit, so one transaction can make
 * it any size. The query therefore does not transfer a batch that exceeds the limits.
 */
import { CHANGED_BYTES_MAX, CHANGES_MAX, checkChanges } from "../changes/change-limits.ts";
import type { PostgresSession } from "./session.ts";

export const BATCH_LINES = 20_000;

/** Empty transactions are included, because older servers treat a transaction that only emits a message as empty. */
const LINES = `
  with batch as (
    select lsn, data, number
    from pg_logical_slot_get_changes($1, null, ${BATCH_LINES}, 'include-timestamp', '1')
      with ordinality as line(lsn, xid, data, number)
  ), size as (
    select count(*) filter (where data !~ '^(BEGIN|COMMIT)') as changes, sum(octet_length(data)) as bytes from batch
  )
  select (lsn - '0/0')::text as position, coalesce(data, changes || ' ' || coalesce(bytes, 0)) as data
  from size left join batch on changes <= ${CHANGES_MAX} and bytes <= ${CHANGED_BYTES_MAX}
  order by number`;

export interface SlotLine {
  readonly position: string;
  readonly data: string;
}

/** Throws if the batch exceeds a limit. The batch is then lost. */
export async function slotLines(session: PostgresSession, slot: string): Promise<readonly SlotLine[]> {
  const { rows } = await session.query<SlotLine>(LINES, [slot]);
  // If the query returns no lines, its only row contains the size of the batch.
  if (rows[0] === undefined || rows[0].position !== null) return rows;
  const [changes = 0, bytes = 0] = rows[0].data.split(" ").map(Number);
  checkChanges(changes, bytes);
  return [];
}
