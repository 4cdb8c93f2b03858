/**
 * What a statement does, read from its text: which tables it reads and writes, and whether it locks. A statement that
 * is not understood counts as touching everything.
 */

import QuickLRU from "quick-lru";
import { onceForText } from "../../core/once-for.ts";
import { afterMark, afterQuotes, lineEnd, withQuotedParts } from "../../core/quoted.ts";
import { changesRows, ROW_LOCK } from "../../model/text/sql.ts";
import { isPlainFunction, readsNoData } from "./sql-builtins.ts";
import { type SqlNames, sqlNames } from "./sql-names.ts";
import { READ_BYTES_MAX } from "./unreadable.ts";

export type StatementKind = "read" | "write" | "begin" | "commit" | "rollback" | "none";

export interface Statement {
  /** The text with normalised literals, spaces, and quotes, for display and comparison. */
  readonly text: string;
  /** The kind `none` means that no other request can see an effect, as with a setting or a pool's health check. */
  readonly kind: StatementKind;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The tables of `writes` that the statement inserts into, and does not search. */
  readonly onlyAddsTo?: readonly string[];
  /** Whether the statement has a function call or syntax whose effect is unknown. */
  readonly touchesAll: boolean;
  /**
   * Whether the statement takes a lock that another can wait for, as a write, `for update`, or an advisory lock does.
   */
  readonly locks: boolean;
  /** The called functions whose effect is unknown, without schema prefixes. */
  readonly calls?: readonly string[];
  /** Set if `reads` and `writes` are keys, which differ between operations. */
  readonly namesKeys?: true;
  /** Set if the command blocks in the store until data arrives, as when a worker waits for a job. */
  readonly waitsInStore?: true;
}

export const NOTHING: Statement = { text: "", kind: "none", reads: [], writes: [], touchesAll: false, locks: false };
export const COMMIT: Statement = { ...NOTHING, text: "commit", kind: "commit" };

/**
 * Matches statements that change or show session settings. Excludes `set @name = …` and `set statement … for`, which
 * can run a query.
 */
const SETTINGS = /^(set(?! @\w| statement )|show|reset|discard|deallocate|listen|unlisten|prepare|close)\b/;
const BEGIN = /^(begin(?! not atomic)|start transaction)\b/;
const COMMITS = /^(commit|end)\b/;
const ROLLBACK = /^(rollback|abort)\b(?!.*\bto\b)/;
/** Savepoint statements, which make nothing visible to other sessions. */
const SAVEPOINT = /^(savepoint|release|rollback\b.*\bto)\b/;

const QUERY = /^[( ]*(select|with|values|table)\b|^set @/;

/** A cache, because a service sends the same few statements often. */
const known = new QuickLRU<string, Statement>({ maxSize: 1_000 });
/** A longer statement is not cached. */
export const KNOWN_CHARACTERS_MAX = 16 * 1024;
/** The length limit for a statement without its string literals. A parser needs a hundred times as much memory. */
const PARSED_CHARACTERS_MAX = 256 * 1024;
const SHOWN_CHARACTERS = 200;

/** Returns a statement that conflicts with everything. */
export function unknownStatement(text: string): Statement {
  return { ...NOTHING, text, kind: "write", touchesAll: true, locks: true };
}

/** Returns null if the SQL is short enough to parse. `bare` removes the string literals from SQL. */
export function overlongStatement(sql: string, bare: (sql: string) => string = withoutTexts): Statement | null {
  if (sql.length <= PARSED_CHARACTERS_MAX) return null;
  if (Buffer.byteLength(sql) < READ_BYTES_MAX && bare(sql).length <= PARSED_CHARACTERS_MAX) return null;
  // Stop at a string literal that the truncation left unclosed, so that its value is not shown.
  const [start = ""] = plainText(bare(sql.slice(0, SHOWN_CHARACTERS))).split(/['$]/);
  return unknownStatement(`${start}… (too long to read)`);
}

export function readStatement(sql: string): Statement {
  const before = known.get(sql);
  if (before !== undefined) return before;
  const statement = overlongStatement(sql) ?? read(sql);
  if (sql.length > KNOWN_CHARACTERS_MAX) return statement;
  known.set(sql, statement);
  return statement;
}

function read(sql: string): Statement {
  const text = plainText(sql);
  const nothing = { ...NOTHING, text };
  if (text === "" || SETTINGS.test(text) || SAVEPOINT.test(text)) return { ...nothing, kind: "none" };
  if (BEGIN.test(text)) return { ...nothing, kind: "begin" };
  if (COMMITS.test(text)) return { ...nothing, kind: "commit" };
  if (ROLLBACK.test(text)) return { ...nothing, kind: "rollback" };
  const names = sqlNames(text);
  const isUnderstood = QUERY.test(text) || (changesRows(text) && names.writes.length > 0);
  return statementOf(text, names, { isUnderstood, takesLocks: ROW_LOCK.test(text) });
}

/** Builds a statement that reads or changes data. */
export function statementOf(
  text: string,
  names: SqlNames,
  { isUnderstood, takesLocks }: { readonly isUnderstood: boolean; readonly takesLocks: boolean },
): Statement {
  const [reads, writes] = [withoutSchemas(names.reads), withoutSchemas(names.writes)];
  const searched = withoutSchemas([...names.reads, ...names.updates]);
  const onlyAddsTo = writes.filter((table) => !searched.includes(table));
  const calls = withoutSchemas(names.calls.filter((name) => !isPlainFunction(name)));
  const touchesAll = !isUnderstood || calls.length > 0;
  const locks = writes.length > 0 || touchesAll || takesLocks;
  if (!locks && readsNoData(names)) return { ...NOTHING, text };
  return { text, kind: locks ? "write" : "read", reads, writes, onlyAddsTo, touchesAll, locks, calls };
}

/** Removes schemas, because the session's search path can make `keys` and `app.keys` the same table. */
function withoutSchemas(names: readonly string[]): readonly string[] {
  return [...new Set(names.map((name) => name.slice(name.lastIndexOf(".") + 1)))];
}

/**
 * Matches the start of a quoted name, a comment, or one of three kinds of string. Each may contain text that looks like
 * another.
 */
const OPENERS = /["']|\be'|(?<![\w$])\$(?:[a-z_]\w*)?\$|--|\/\*/gi;

function endOfPart(sql: string, open: string, from: number): number {
  if (open === "--") return lineEnd(sql, from);
  if (open.endsWith("'")) return afterQuotes(sql, from + open.length - 1, { hasEscapes: open.length > 1 });
  return afterMark(sql, open === "/*" ? "*/" : open, from + open.length);
}

/** Replaces each string literal with `?`, because some clients write values into the SQL. */
export function withoutTexts(sql: string): string {
  return withQuotedParts(sql, OPENERS, endOfPart, (part) => {
    if (part.startsWith('"')) return part.slice(1, -1);
    return part.startsWith("--") || part.startsWith("/*") ? " " : "?";
  });
}

/**
 * Normalises a text, so that these are equal: `"public"."Keys"` and `public.keys`, 'a' and 'b', a space and a line
 * break.
 */
export const plainText = onceForText((sql): string =>
  withoutTexts(sql)
    .toLowerCase()
    .replace(/\bs\d+_x\d+\b/g, "savepoint_name")
    .replace(/(?<![\w$.])-?\d+(?:\.\d+)?\b/g, "?")
    .replace(/\s+/g, " ")
    .replace(/\s*;\s*$/, "")
    .trim(),
);

/** Whether ending a transaction that wrote the tables in `written` can affect the statement `other`. */
export function publishes(written: readonly string[], other: Statement): boolean {
  return other.touchesAll || shares(written, touched(other));
}

/** The tables that the statement changes or locks until its transaction ends. `*` stands for any table. */
export function lockedBy(statement: Statement): readonly string[] {
  return [...(statement.locks ? touched(statement) : []), ...(statement.touchesAll ? ["*"] : [])];
}

export function isEnd({ kind }: Statement): boolean {
  return kind === "commit" || kind === "rollback";
}

export function touched({ reads, writes }: Statement): readonly string[] {
  return [...reads, ...writes];
}

function shares(some: readonly string[], others: readonly string[]): boolean {
  return some.some((name) => others.includes(name));
}
