/**
 * Defines the SQL functions that fault triggers use to distinguish a request's writes from those of background jobs.
 */
import type { OwnWrites, WriteKind } from "../../../model/run/controls.ts";
import { baseNameOf } from "../../../model/run/writes.ts";

const ANY_MARKER = "ip[0-9a-f]{8}-[0-9a-f]{16}";

/** Returns the SQL that creates the filter functions. If `own` is omitted, every write counts as the request's. */
export function isOwnFunction(own?: OwnWrites): string {
  return `
    create or replace function idemproof_faults.is_own(relation oid, written text) returns boolean language sql as $$
      select ${own === undefined || own.kind !== undefined ? "true" : conditionOf(own)} $$;
    create or replace function idemproof_faults.is_of_kind(
      relation oid, verb text, is_commit boolean, earlier anyelement, later anyelement) returns boolean language sql as $$
      select ${own?.kind === undefined ? "true" : conditionOfKind(own.kind)} $$`;
}

function conditionOfKind({ table, columns, isCommit }: WriteKind): string {
  return `
    lower(relname) = any (${arrayOf([baseNameOf(table)])})
      and verb = '${columns === null ? "INSERT" : "UPDATE"}' and is_commit = ${isCommit}
      and not exists (select from unnest(${arrayOf(columns ?? [])}) as changed
        where to_jsonb(earlier) -> changed = to_jsonb(later) -> changed)
    from pg_class where oid = coalesce(pg_partition_root(relation), relation)`;
}

/**
 * A row that does not identify the request still counts as its write, unless there is evidence against that. A fault
 * that never fires would hide a defect.
 */
function conditionOf({ names, all, unnamed, ofJobs }: OwnWrites): string {
  return `
    exists (select from unnest(${arrayOf(names)}) as own where strpos(written, own) > 0)
      or lower(relname) = any (${arrayOf(unnamed)})
      or written !~ '${ANY_MARKER}' and lower(relname) <> all (${arrayOf(ofJobs)})
        and ${all === null ? "true" : `lower(relname) = any (${arrayOf(all)})`}
    from pg_class where oid = coalesce(pg_partition_root(relation), relation)`;
}

/** Encodes the texts in hexadecimal, because they come from the target and must not break out of the SQL quotes. */
function arrayOf(texts: readonly string[]): string {
  const items = texts.map((text) => `convert_from(decode('${Buffer.from(text).toString("hex")}', 'hex'), 'utf8')`);
  return `array[${items.join(", ")}]::text[]`;
}
