/**
 * Reads which tables a PostgreSQL statement can access indirectly, through views, triggers, foreign keys, or functions.
 */
import type { Catalogue, TableLink } from "../../store-proxy/catalogue.ts";
import { isPlainFunction } from "../../store-proxy/sql-builtins.ts";
import { sqlNames } from "../../store-proxy/sql-names.ts";
import { plainText } from "../../store-proxy/statement.ts";
import type { PostgresSession } from "./session.ts";

/** The first OID of user objects. Lower OIDs belong to the system objects that `initdb` creates. */
const FIRST_OWN_OID = 16_384;

const LINKS = `
  with own as (select oid, lower(relname) as name, relkind, relrowsecurity, relhasrules from pg_class where oid >= ${FIRST_OWN_OID}),
  related as (
    select inhrelid as one, inhparent as other, use from pg_inherits, unnest(array['reads', 'writes']) use
    union select inhparent, inhrelid, use from pg_inherits, unnest(array['reads', 'writes']) use
    union select ev_class, refobjid, 'reads' from pg_rewrite join pg_depend on objid = pg_rewrite.oid
      where classid = 'pg_rewrite'::regclass and refclassid = 'pg_class'::regclass and refobjid <> ev_class
    union select conrelid, confrelid, 'locks' from pg_constraint where contype = 'f'
    union select confrelid, conrelid, case when confdeltype in ('a', 'r') and confupdtype in ('a', 'r') then 'locks' else 'writes' end
      from pg_constraint where contype = 'f'
  )
  select a.name as "table", use, b.name as other from related join own a on a.oid = one join own b on b.oid = other
  union select name, 'reads', '*' from own where relkind in ('v', 'f') or relrowsecurity
  union select name, 'writes', '*' from own where relkind = 'f' or relhasrules`;

/** Lists the application's triggers, without those that Idemproof adds to inject faults. */
const TRIGGERS = `
  select lower(relname) as "table", case when lanname = 'plpgsql' then prosrc end as body
  from pg_trigger join pg_class on pg_class.oid = tgrelid join pg_proc on pg_proc.oid = tgfoid
    join pg_language on pg_language.oid = prolang
  where not tgisinternal and tgname !~ '^idemproof'`;
const STATEMENT_WORDS = /\b(select|insert|update|delete|merge|truncate|perform|execute|call|table|lock|open|do)\b/;

const FUNCTIONS = `
  select distinct lower(proname) as name from pg_proc join pg_language on pg_language.oid = prolang
  where pg_proc.oid >= ${FIRST_OWN_OID} and provolatile = 'v' and lanname not in ('c', 'internal')`;

/** Also checks the settings of roles, because the application may use a different role than this session. */
const SNAPSHOTS = `
  select current_setting('default_transaction_isolation') in ('repeatable read', 'serializable')
    or exists (select from pg_db_role_setting where setconfig::text ~* 'repeatable read|serializable') as "usesSnapshots"`;

export async function readCatalogue(session: PostgresSession): Promise<Catalogue> {
  const triggers = (await session.query<{ table: string; body: string | null }>(TRIGGERS)).rows;
  const triggered = triggers
    .filter(({ body }) => body === null || mayUseTables(body))
    .map(({ table }): TableLink => ({ table, use: "writes", other: "*" }));
  return {
    links: [...(await session.query<TableLink>(LINKS)).rows, ...triggered],
    functions: (await session.query<{ name: string }>(FUNCTIONS)).rows.map(({ name }) => name),
    usesSnapshots: (await session.query<{ usesSnapshots: boolean }>(SNAPSHOTS)).rows[0]?.usesSnapshots ?? true,
  };
}

/** Whether a trigger's body may access tables. Most triggers only set `updated_at` or raise an error. */
function mayUseTables(body: string): boolean {
  const text = plainText(body);
  return STATEMENT_WORDS.test(text) || !sqlNames(text).calls.every(isPlainFunction);
}
