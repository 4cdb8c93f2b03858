/**
 * Reads which tables a MySQL or MariaDB statement can access indirectly, through views, triggers, foreign keys, or
 * functions.
 */
import type { Catalogue, TableLink } from "../../store-proxy/catalogue.ts";
import { WRITE_LOG } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";

const OWN = "not in ('mysql', 'sys', 'information_schema', 'performance_schema')";

/** Tables outside InnoDB are linked to all tables, because other sessions see their writes before the commit. */
const LINKS = `
  select table_name as one, 'reads' as how, '*' as other from information_schema.tables
    where table_schema ${OWN} and not engine <=> 'InnoDB'
  union all select table_name, 'writes', '*' from information_schema.tables
    where table_schema ${OWN} and not engine <=> 'InnoDB'
  union all select event_object_table, 'writes', '*' from information_schema.triggers
    where trigger_schema ${OWN} and locate('${WRITE_LOG}', trigger_name) <> 1
  union all select table_name, 'locks', referenced_table_name from information_schema.referential_constraints
  union all select referenced_table_name,
      if(delete_rule in ('RESTRICT', 'NO ACTION') and update_rule in ('RESTRICT', 'NO ACTION'), 'locks', 'writes'), table_name
    from information_schema.referential_constraints`;

const FUNCTIONS = `select routine_name as name from information_schema.routines where routine_schema ${OWN}`;

export async function readCatalogue(session: MysqlSession): Promise<Catalogue> {
  const lower = (value: unknown): string => String(value).toLowerCase();
  return {
    links: (await session.query(LINKS)).rows.map(({ one, how, other }) => ({
      table: lower(one),
      use: lower(how) as TableLink["use"],
      other: lower(other),
    })),
    functions: (await session.query(FUNCTIONS)).rows.map(({ name }) => lower(name)),
    // MySQL's default isolation level is repeatable read, which reads from a snapshot.
    usesSnapshots: true,
  };
}
