/** Reads the SQL of MySQL and MariaDB, and says where the proxy can add a transaction without changing its meaning. */
import { afterMark, afterQuotes, lineEnd, withQuotedParts } from "../../../core/quoted.ts";
import { statementsIn, together } from "../../store-proxy/batch.ts";
import { overlongStatement, readStatement, type Statement } from "../../store-proxy/statement.ts";

/** Functions that read only the clock. They are replaced with `now`, which the statement parser knows. */
const CLOCK =
  /\b(utc_timestamp|current_timestamp|sysdate|timestampdiff|timestampadd|date_add|date_sub|unix_timestamp)\s*\(/gi;

/**
 * Matches the start of a string, quoted name, or comment. Unlike in standard SQL, a backslash escapes a quote, and `#`
 * begins a comment.
 */
const OPENERS = /['"`#]|--\s|\/\*/g;
/** Statements that are atomic. Others may commit by themselves, as a procedure does after each write. */
const ATOMIC = /^(insert|update|delete|replace|with|select)\b/;
/**
 * Matches statements that take table locks. While they are held, the proxy must not add a `begin`, which would release
 * them.
 */
const LOCKS_TABLES = /^lock tables?\b|^flush\b.*\b(read lock|for export)\b/;

/** Matches the start of an executable comment, whose content MySQL or MariaDB runs as SQL. */
const CODE_IN_COMMENT = /\/\*M?!/;
/** Statements that contain no semicolon, unlike compound statements. */
const SIMPLE =
  /^(insert|update|delete|replace|with|select|set|do|call|begin$|start transaction|commit|rollback|savepoint|release|lock tables?|unlock tables?)/;

export function mysqlStatements(sql: string): readonly Statement[] {
  const overlong = overlongStatement(sql, (whole) => withParts(whole, standardQuoted));
  if (overlong !== null) return [overlong];
  const statements = readAll(sql);
  const hidesCode = sql.includes("!") && hasPart(sql, (part) => part.search(CODE_IN_COMMENT) === 0);
  return hidesCode ? statements.map((one) => ({ ...one, kind: "write", touchesAll: true, locks: true })) : statements;
}

/**
 * Splits a batch into statements, keeping their exact bytes. Returns null if the boundaries are uncertain or the batch
 * must stay whole.
 */
export function batchParts(bytes: Buffer): readonly { readonly sql: Buffer; readonly statement: Statement }[] | null {
  const text = bytes.toString("latin1");
  // Do not split a batch with an executable comment or a backslash before a quote. Whether the backslash escapes the
  // quote depends on a session setting.
  if (CODE_IN_COMMENT.test(text) || text.includes("\\'")) return null;
  if (hasPart(text, (part) => part.startsWith('"') && part.includes("\\"))) return null;
  const masked = withParts(text, (part) => "?".repeat(part.length)).replace(/;\s*$/, "");
  const parts = [...`${masked};`.matchAll(/[^;]*;/g)].map(({ index, 0: part }) => {
    const sql = bytes.subarray(index, index + part.length - 1);
    return { sql, statement: together(mysqlStatements(sql.toString())) };
  });
  return parts.length > 1 && parts.every(({ statement }) => SIMPLE.test(statement.text)) ? parts : null;
}

function withParts(sql: string, replace: (part: string) => string): string {
  return withQuotedParts(sql, OPENERS, endOfPart, replace);
}

function hasPart(sql: string, isMeant: (part: string) => boolean): boolean {
  let isFound = false;
  withParts(sql, (part) => {
    isFound ||= isMeant(part);
    return "";
  });
  return isFound;
}

function endOfPart(sql: string, open: string, from: number): number {
  if (open === "#" || open.startsWith("--")) return lineEnd(sql, from);
  if (open !== "'") return afterMark(sql, open === "/*" ? "*/" : open, from + open.length);
  const end = afterQuotes(sql, from, { hasEscapes: true });
  return end < 0 ? sql.length : end;
}

function readAll(sql: string): readonly Statement[] {
  const standard = withParts(sql, standardQuoted)
    .replace(CLOCK, "now(")
    .replace(/\b0x[0-9a-f]+\b/gi, "?")
    .replace(/\binsert\s+ignore\s+into\b/gi, "insert into");
  return statementsIn(standard).map(readStatement);
}

function standardQuoted(part: string): string {
  if (part.startsWith("'")) return "?";
  return /^["`]/.test(part) ? `"${part.slice(1, -1)}"` : " ";
}

/**
 * Whether this is a single write that means the same between `begin` and `commit`. A batch does not, because each of
 * its statements commits separately.
 */
export function isSplittable([first, second]: readonly Statement[]): boolean {
  return second === undefined && first?.kind === "write" && ATOMIC.test(first.text) && !readsRowCount(first.text);
}

export function hasTableLocksAfter(statements: readonly Statement[], hadLocks: boolean): boolean {
  return statements.reduce(
    (has, { text }) => LOCKS_TABLES.test(text) || (has && !text.startsWith("unlock table")),
    hadLocks,
  );
}

/** `row_count()` refers to the session's last statement, which may be a `begin` or `commit` that the proxy added. */
export function readsRowCount(sql: string): boolean {
  return /\brow_count\b/i.test(sql);
}

/**
 * Returns statements that make `row_count()` return `count`. The value cannot be set directly, so they fill a temporary
 * table.
 */
export function restoringRowCount(count: number): readonly string[] {
  if (count < 0) return ["select 1"];
  const rows = ["a", "b", "c"].map((alias) => `information_schema.collations ${alias}`).join(", ");
  return [
    "drop temporary table if exists idemproof_row_count",
    `create temporary table idemproof_row_count select 1 as one from ${rows} limit ${count}`,
  ];
}
