/** Reads the rows that a test sees, and makes a checkpoint of them. */
import { createHash } from "node:crypto";
import type { Row, StoreState, TableState } from "../../../../model/run/store-state.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import { readSchema } from "../../../../service/stores/postgres/restored-schema.ts";
import { PostgresSession } from "../../../../service/stores/postgres/session.ts";

/** Sends queries that have one value. */
export interface RowSource extends AsyncDisposable {
  readonly database: string;
  /** The test has not connected yet, so this is the migrated database of which it will get a copy. */
  readonly isDefault?: boolean;
  value(sql: string): Promise<string>;
}

/** By table: its rows in PostgreSQL's text form, such as `(1,"a b",)`. A table without rows is left out. */
export type RowTexts = Readonly<Record<string, readonly string[]>>;

export interface TestRows {
  /** The rows of each table, also of the empty ones. */
  readonly tables: Readonly<Record<string, readonly Row[]>>;
  /** The next value of each sequence. */
  readonly counters: Readonly<Record<string, string>>;
}

const NAME = "case nspname when 'public' then relname::text else nspname || '.' || relname end";
const RELATIONS = `pg_class t join pg_namespace space on space.oid = relnamespace
  where t.oid >= 16384 and relpersistence <> 't' and not relispartition`;

/** This query builds the query for all rows. It leaves out tables of size 0, which most tables of a large product are. */
const ROWS_QUERY = `
  select coalesce('select json_object_agg(name, list)::text from (' || string_agg(
    format('select %L, array(select _row::text from %s %I.%I _row order by 1)',
      ${NAME}, case relkind when 'r' then 'only' end, nspname, relname), ' union all ')
    || ') tables(name, list) where list <> ''{}''', 'select null')
  from ${RELATIONS} and case relkind when 'r' then pg_relation_size(t.oid) > 0 else relkind = 'p' end`;

const SHAPE = `select json_build_object(
  'columns', (select json_object_agg(${NAME}, array(
      select attname from pg_attribute where attrelid = t.oid and attnum > 0 and not attisdropped order by attnum))
    from ${RELATIONS} and relkind in ('r', 'p')),
  'counters', (select json_object_agg(${NAME}, (pg_sequence_last_value(t.oid)::numeric + 1)::text)
    from ${RELATIONS} and relkind = 'S'))::text`;

export const RELATION_NAMES = `select ${NAME} as name from ${RELATIONS} and relkind in ('r', 'p', 'S')`;

const CELL = /[(,]("(?:[^"]|"")*"|[^,)]*)/g;

export async function readRowTexts(source: RowSource): Promise<RowTexts> {
  return JSON.parse((await source.value(await source.value(ROWS_QUERY))) || "{}");
}

export function changedTables(before: RowTexts, after: RowTexts): readonly string[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].filter((name) => String(before[name]) !== String(after[name])).sort();
}

/** Adds the names of the columns and the sequences, which only a request that is kept needs. */
export async function completed(texts: RowTexts, source: RowSource): Promise<TestRows> {
  const { columns, counters } = JSON.parse(await source.value(SHAPE));
  const tables = Object.entries<string[]>(columns ?? {}).map(([name, own]) => [
    name,
    (texts[name] ?? []).map((text) => rowOf(text, own)),
  ]);
  const used = Object.entries(counters ?? {}).filter(([, next]) => next !== null);
  return { tables: Object.fromEntries(tables), counters: Object.fromEntries(used) as TestRows["counters"] };
}

/** See "Composite Type Input and Output Syntax" in PostgreSQL's documentation. */
export function rowOf(text: string, columns: readonly string[]): Row {
  const cells = [...text.matchAll(CELL)].map(([, cell = ""]) =>
    cell.startsWith('"') ? cell.slice(1, -1).replace(/(["\\])\1/g, "$1") : cell || null,
  );
  return Object.fromEntries(columns.map((column, at) => [column, cells[at] ?? null]));
}

/** A table that the test's database lacks, such as the list of migrations, keeps the rows of the service. */
export function withTestRows(state: StoreState, rows: TestRows, added: Readonly<Record<string, Row>> = {}): StoreState {
  const filled = (name: string, { key, types, unique = [] }: TableState, own: readonly Row[]): TableState => {
    const extra = added[name];
    const kept = own.filter((row) => !extra || unique.every((column) => row[column] !== extra[column]));
    return tableOf(extra ? [...kept, extra] : kept, key, undefined, types, unique);
  };
  const tables = [...state.tables].map(([name, table]) => {
    const own = rows.tables[name];
    return [name, own ? filled(name, table, own) : table] as const;
  });
  const counters = [...state.counters].map(([name, next]) => [name, BigInt(rows.counters[name] ?? next)] as const);
  return { ...state, tables: new Map(tables), counters: new Map(counters) };
}

/** The digest changes with each table and column of the service. */
export async function schemaDigestOf(url: string | undefined): Promise<string> {
  if (url === undefined) return "";
  await using session = await PostgresSession.open(url);
  const { tables } = await readSchema(session);
  const shapes = tables.map(({ name, columns }) => [name, columns.map((one) => [one.name, one.type])]);
  return createHash("sha256").update(JSON.stringify(shapes)).digest("hex");
}
