/** Reads the SQL of MySQL and MariaDB, and says where the proxy can add a transaction without changing its meaning. */
import { statementsIn } from "../../gate/batch.ts";
import { readStatement, type Statement } from "../../gate/statement.ts";

/** Functions that read nothing but the clock. They get a name that the reader of statements knows. */
const CLOCK =
  /\b(utc_timestamp|current_timestamp|sysdate|timestampdiff|timestampadd|date_add|date_sub|unix_timestamp)\s*\(/gi;

/** Texts, names, and comments. Unlike in standard SQL, a backslash escapes a quote, and `#` begins a comment. */
const QUOTED = /'(?:[^'\\]+|\\[\s\S]|'')*(?:'|\\?$)|"[^"]*"|`[^`]*`|(?:#|--\s)[^\n]*|\/\*[\s\S]*?\*\//g;
/** Other statements may commit by themselves, as a procedure does after each of its writes. */
const ATOMIC = /^(insert|update|delete|replace|with|select)\b/;
/** `begin` would release these locks. */
const LOCKS_TABLES = /^lock tables?\b|^flush\b.*\b(read lock|for export)\b/;

export function mysqlStatements(sql: string): readonly Statement[] {
  const standard = sql
    .replace(QUOTED, standardQuoted)
    .replace(CLOCK, "now(")
    .replace(/\binsert\s+ignore\s+into\b/gi, "insert into");
  return statementsIn(standard).map(readStatement);
}

function standardQuoted(part: string): string {
  if (part.startsWith("'")) return "?";
  return /^["`]/.test(part) ? `"${part.slice(1, -1)}"` : " ";
}

/** Is this one write that means the same between `begin` and `commit`? In a batch each statement commits by itself. */
export function isSplittable([first, second]: readonly Statement[]): boolean {
  return second === undefined && first?.kind === "write" && ATOMIC.test(first.text) && !readsRowCount(first.text);
}

export function hasTableLocksAfter(statements: readonly Statement[], hadLocks: boolean): boolean {
  return statements.reduce(
    (has, { text }) => LOCKS_TABLES.test(text) || (has && !text.startsWith("unlock table")),
    hadLocks,
  );
}

/** `row_count()` is about the last statement of the session, which may be a `begin` or `commit` of the proxy. */
export function readsRowCount(sql: string): boolean {
  return /\brow_count\b/i.test(sql);
}

/** Statements after which `row_count()` has this value. It cannot be set, so they fill a table that only the session sees. */
export function restoringRowCount(count: number): readonly string[] {
  if (count < 0) return ["select 1"];
  const rows = ["a", "b", "c"].map((alias) => `information_schema.collations ${alias}`).join(", ");
  return [
    "drop temporary table if exists idemproof_row_count",
    `create temporary table idemproof_row_count select 1 as one from ${rows} limit ${count}`,
  ];
}
