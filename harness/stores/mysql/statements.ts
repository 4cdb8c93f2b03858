/** Reads the SQL of MySQL and MariaDB, and says where the proxy can add a transaction without changing its meaning. */
import { afterMark, afterQuotes, lineEnd, withQuotedParts } from "../../core/quoted.ts";
import { statementsIn, together } from "../../store-proxy/batch.ts";
import { overlongStatement, readStatement, type Statement } from "../../store-proxy/statement.ts";

/** Functions that read nothing but the clock. They get a name that the reader of statements knows. */
const CLOCK =
  /\b(utc_timestamp|current_timestamp|sysdate|timestampdiff|timestampadd|date_add|date_sub|unix_timestamp)\s*\(/gi;

/** Texts, names, and comments. Unlike in standard SQL, a backslash escapes a quote, and `#` begins a comment. */
const OPENERS = /['"`#]|--\s|\/\*/g;
/** Other statements may commit by themselves, as a procedure does after each of its writes. */
const ATOMIC = /^(insert|update|delete|replace|with|select)\b/;
/** `begin` would release these locks. */
const LOCKS_TABLES = /^lock tables?\b|^flush\b.*\b(read lock|for export)\b/;

/** The server runs the code in these comments. */
const CODE_IN_COMMENT = /\/\*M?!/;
/** Such statements contain no semicolon of their own, as a compound statement does. */
const SIMPLE =
  /^(insert|update|delete|replace|with|select|set|do|call|begin$|start transaction|commit|rollback|savepoint|release|lock tables?|unlock tables?)/;

export function mysqlStatements(sql: string): readonly Statement[] {
  const overlong = overlongStatement(sql, (whole) => withParts(whole, standardQuoted));
  if (overlong !== null) return [overlong];
  const statements = readAll(sql);
  const hidesCode = sql.includes("!") && hasPart(sql, (part) => part.search(CODE_IN_COMMENT) === 0);
  return hidesCode ? statements.map((one) => ({ ...one, kind: "write", touchesAll: true, locks: true })) : statements;
}

/** The statements of a batch, byte for byte. Null: their boundaries are not certain, or the batch must stay whole. */
export function batchParts(bytes: Buffer): readonly { readonly sql: Buffer; readonly statement: Statement }[] | null {
  const text = bytes.toString("latin1");
  // A setting of the session decides whether this backslash escapes the quote.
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
