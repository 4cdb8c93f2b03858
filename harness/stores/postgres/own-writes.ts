/** Defines the SQL function by which the triggers of a fault tell a request's writes from those of background jobs. */
import type { OwnWrites } from "../../model/run/controls.ts";

const ANY_MARKER = "ip[0-9a-f]{8}-[0-9a-f]{16}";

/** Without `own`, every write counts. */
export function isOwnFunction(own?: OwnWrites): string {
  return `
    create or replace function idemproof_faults.is_own(relation oid, written text) returns boolean language sql as $$
      select ${own === undefined ? "true" : conditionOf(own)} $$`;
}

/**
 * A row without a name of the request counts as its write unless there is evidence against that. A fault that never
 * fires would hide a defect.
 */
function conditionOf({ names, all, unnamed, ofJobs }: OwnWrites): string {
  return `
    exists (select from unnest(${arrayOf(names)}) as own where strpos(written, own) > 0)
      or lower(relname) = any (${arrayOf(unnamed)})
      or written !~ '${ANY_MARKER}' and lower(relname) <> all (${arrayOf(ofJobs)})
        and ${all === null ? "true" : `lower(relname) = any (${arrayOf(all)})`}
    from pg_class where oid = coalesce(pg_partition_root(relation), relation)`;
}

/** In hexadecimal, because the texts come from the target and must not end a quote. */
function arrayOf(texts: readonly string[]): string {
  const items = texts.map((text) => `convert_from(decode('${Buffer.from(text).toString("hex")}', 'hex'), 'utf8')`);
  return `array[${items.join(", ")}]::text[]`;
}
