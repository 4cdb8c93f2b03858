/** How many rows and bytes the tables of the key records contain, as PostgreSQL knows it. Each partition is a table. */
import { DatabaseError } from "../../service/stores/postgres/session.ts";
import type { RecordTables } from "./record-tables.ts";

/** Bytes of a table: its rows, values too long for a row (TOAST), and its indexes. */
export interface Bytes {
  readonly row: number;
  readonly toast: number;
  readonly index: number;
}

export interface TableSize extends Bytes {
  /** Live rows. */
  readonly rows: number;
}

/** The size of each table, keyed by its PostgreSQL oid. */
export type TableSizes = ReadonlyMap<number, TableSize>;

/** The query is retried, because a partition may be dropped while its size is read. */
const TRIES = 5;
const NOTHING: TableSize = { rows: 0, row: 0, toast: 0, index: 0 };

/** Selects those of the tables $1 and their partitions that store rows themselves. */
const STORING = `
  select c.oid, c.reltoastrelid as toast, c.reloptions
  from unnest($1::oid[]) root
  cross join lateral (select root as id union select relid from pg_partition_tree(root)) part
  join pg_class c on c.oid = part.id
  where c.relkind = 'r'`;

/**
 * The bytes of rows are what they would take on full pages, with item pointers and alignment. The real number of pages
 * would mislead for few records, because each session writes to pages of its own. Dead rows are not included: they are
 * bloat. An index counts with its pages except the first, which exists before there is any row.
 */
const SIZES = `
  with storing as (${STORING}),
  heaps as (
    select h.oid, r.tuple_count as rows, (r.tuple_len + 8 * r.tuple_count) * b.size / (b.size - 24) as bytes
    from (select oid from storing union all select toast from storing where toast <> 0) h
    cross join lateral idemproof_costs.pgstattuple(h.oid::regclass) r
    cross join (select current_setting('block_size')::float8 as size) b
  ),
  indexes as (
    select indrelid as oid, sum(greatest(0, pg_relation_size(indexrelid) - current_setting('block_size')::int)) as bytes
    from pg_index group by indrelid
  )
  select s.oid::int as id, row.rows::float8 as rows, row.bytes::float8 as row, coalesce(i.bytes, 0)::float8 as index,
    (coalesce(aside.bytes, 0) + coalesce(ti.bytes, 0))::float8 as toast
  from storing s join heaps row on row.oid = s.oid left join indexes i on i.oid = s.oid
  left join heaps aside on aside.oid = s.toast left join indexes ti on ti.oid = s.toast`;

export async function tableSizes(tables: RecordTables): Promise<TableSizes> {
  for (let tries = 1; ; tries += 1) {
    try {
      const { rows } = await tables.query<TableSize & { id: number }>(SIZES, [tables.ids]);
      return new Map(rows.map(({ id, ...size }) => [id, size]));
    } catch (error) {
      if (!(error instanceof DatabaseError) || tries === TRIES) throw error;
    }
  }
}

export function sumOf(sizes: TableSizes): TableSize {
  return [...sizes.values()].reduce(
    (sum, { rows, row, toast, index }) => ({
      rows: sum.rows + rows,
      row: sum.row + row,
      toast: sum.toast + toast,
      index: sum.index + index,
    }),
    NOTHING,
  );
}

/**
 * The growth of the indexes in bytes. Ignores tables without rows, such as partitions that were dropped or created in
 * advance.
 */
export function indexGrowth(before: TableSizes, after: TableSizes): number {
  return [...after]
    .filter(([, { rows }]) => rows > 0)
    .reduce((sum, [id, { index }]) => sum + index - (before.get(id) ?? NOTHING).index, 0);
}

/** Random keys leave the pages of a B-tree about this full. */
const USUAL_FILL = 0.7;
const ENTRIES = `
  select coalesce(sum(case when e.leaf_pages > 0 then e.leaf_pages * e.avg_leaf_density / 100 end), 0)
    * current_setting('block_size')::float8 as bytes
  from (${STORING}) s join pg_index i on i.indrelid = s.oid
  join pg_class c on c.oid = i.indexrelid join pg_am m on m.oid = c.relam and m.amname = 'btree'
  cross join lateral idemproof_costs.pgstatindex(i.indexrelid::regclass) e`;

/** Estimates the size of the B-tree entries in a large table. With few rows, the real pages are nearly empty. */
export async function filledIndexBytes(tables: RecordTables): Promise<number> {
  const { rows } = await tables.query<{ bytes: number }>(ENTRIES, [tables.ids]);
  return (rows[0]?.bytes ?? 0) / USUAL_FILL;
}

/**
 * Sums only the main forks of the relations. The free space and visibility maps would distort small tables: they take
 * about a thousandth of a table, but at least one page.
 */
const FILES = `
  select coalesce(sum(pg_relation_size(f.oid)), 0)::float8 as bytes
  from (${STORING}) s
  cross join lateral (
    select s.oid union all select nullif(s.toast, 0) union all
    select indexrelid from pg_index where indrelid in (s.oid, s.toast)
  ) f(oid)`;

/** The total size of the table and index files in bytes, including unused space. */
export async function fileBytes(tables: RecordTables): Promise<number> {
  const { rows } = await tables.query<{ bytes: number }>(FILES, [tables.ids]);
  return rows[0]?.bytes ?? 0;
}

const LIVE_ROWS = `select coalesce(sum(pg_stat_get_live_tuples(s.oid)), 0)::float8 as rows from (${STORING}) s`;

/** The row count from PostgreSQL's statistics. It is cheap to read, and up to a second old. */
export async function liveRows(tables: RecordTables): Promise<number> {
  const { rows } = await tables.query<{ rows: number }>(LIVE_ROWS, [tables.ids]);
  return rows[0]?.rows ?? 0;
}

/** Reads `autovacuum_vacuum_scale_factor` from the table's options, or else from the server. */
const DEAD_SHARE = `
  select max(coalesce(
    (select option_value from pg_options_to_table(s.reloptions) where option_name = 'autovacuum_vacuum_scale_factor'),
    current_setting('autovacuum_vacuum_scale_factor'))::float8) as share
  from (${STORING}) s`;

/** The share of dead rows at which PostgreSQL starts a vacuum by itself. */
export async function deadShare(tables: RecordTables): Promise<number> {
  const { rows } = await tables.query<{ share: number | null }>(DEAD_SHARE, [tables.ids]);
  return rows[0]?.share ?? 0;
}
