/** Rewrites a service so that it reads through a view or a common table expression, with the same rows and locks. */

/** Matches the string that creates all tables. It begins with an advisory lock, because replicas start together. */
const SCHEMA = /(?<=`)\s*select pg_advisory_xact_lock\(1\);[^`]*/;
/** Matches a string literal that is a `select` from a single table. */
const READ = /(["`])(select [\w*, ]+ from (?:\w+|\$\{\w+\}))( where (?:(?!\1).)*)\1/g;

export const OTHER_SQL = [throughViews, throughCtes] as const;

export function hasPlainReads(code: string): boolean {
  return code.includes('from "pg"') && SCHEMA.test(code) && code.search(READ) >= 0;
}

function throughViews(code: string): string {
  const views = (code.match(/(?<=create table if not exists )\w+/g) ?? []).map(
    // Create each view only once, because replacing it would make a restart wait for other replicas' transactions.
    (table) =>
      `;\n  do $$ begin create view ${table}_view as select * from ${table}; exception when duplicate_table then null; end $$`,
  );
  return code.replace(READ, "$1$2_view$3$1").replace(SCHEMA, (schema) => schema + views.join(""));
}

function throughCtes(code: string): string {
  return code.replace(READ, "$1with found as ($2$3) select * from found$1");
}
