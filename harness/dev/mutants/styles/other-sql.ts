/**
 * Rewrites the `select` statements of a test service to read through a view or a common table expression. The
 * statements still return the same rows and take the same locks.
 */

/**
 * Matches the SQL string with which a test service creates its tables. That string begins with an advisory lock, which
 * keeps replicas that start together from creating the tables at once.
 */
const SCHEMA = /(?<=`)\s*select pg_advisory_xact_lock\(1\);[^`]*/;
/** Matches a string literal that is a `select` from a single table. */
const READ = /(["`])(select [\w*, ]+ from (?:\w+|\$\{\w+\}))( where (?:(?!\1).)*)\1/g;

export const OTHER_SQL = [throughViews, throughCtes] as const;

export function hasPlainReads(code: string): boolean {
  return code.includes('from "pg"') && SCHEMA.test(code) && code.search(READ) >= 0;
}

function throughViews(code: string): string {
  const views = (code.match(/(?<=create table if not exists )\w+/g) ?? []).map(
    // Avoid `create or replace view`: a restarting replica would then wait for the other replicas' transactions.
    (table) =>
      `;\n  do $$ begin create view ${table}_view as select * from ${table}; exception when duplicate_table then null; end $$`,
  );
  return code.replace(READ, "$1$2_view$3$1").replace(SCHEMA, (schema) => schema + views.join(""));
}

function throughCtes(code: string): string {
  return code.replace(READ, "$1with found as ($2$3) select * from found$1");
}
