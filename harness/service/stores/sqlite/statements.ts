/** Parses SQL in SQLite's dialect into statements. */
import { afterMark, afterQuotes, lineEnd, withQuotedParts } from "../../../core/quoted.ts";
import { statementsIn } from "../../store-proxy/batch.ts";
import { NOTHING, overlongStatement, readStatement, type Statement } from "../../store-proxy/statement.ts";

/** Matches the start of a string, a comment, or one of three kinds of quoted name. */
const OPENERS = /['"`[]|--|\/\*/g;
/** Matches parameters, including Django's `%s`, because the line hook may see the SQL before Django converts it. */
const PARAMETER = /\?\d+|(?<![\w"])[:@$]\w+|%s|%\(\w+\)s|\b0x[0-9a-f]+\b|\b\d+(\.\d+)?e[+-]?\d+\b/gi;
/**
 * Matches the positions where a double-quoted word may be a value. SQLite treats it as a string if no column has that
 * name.
 */
const VALUE_PLACE =
  /(?:[=<>]|\|\||\b(?:like|glob|then|else))\s*"\w*"(?!\.)|\b(?:values|in)\s*\((?!\s*select\b)(?:[^()]|\([^()]*\)|\)\s*,\s*\()*/gi;
const ON_CONFLICT = /^(insert|update) or \w+|^replace(?= into)/;

export function sqliteStatements(sql: string): readonly Statement[] {
  const overlong = overlongStatement(sql, standardSql);
  return overlong === null ? statementsIn(standardSql(sql)).map(read) : [overlong];
}

function standardSql(sql: string): string {
  const standard = withQuotedParts(sql, OPENERS, endOfPart, standardQuoted).replace(PARAMETER, "?");
  const names = new Set(standard.replace(VALUE_PLACE, " ").match(/"\w*"/g));
  const hidden = (quoted: string): string => (names.has(quoted) ? quoted : "?");
  return standard.replace(VALUE_PLACE, (place) => place.replace(/(?<!\.)"\w*"(?!\.)/g, hidden));
}

function endOfPart(sql: string, open: string, from: number): number {
  if (open === "--") return lineEnd(sql, from);
  const mark = { "/*": "*/", "[": "]" }[open] ?? open;
  const end = open === "'" ? afterQuotes(sql, from, { hasEscapes: false }) : afterMark(sql, mark, from + open.length);
  return end < 0 ? sql.length : end;
}

function standardQuoted(part: string): string {
  if (/^(--|\/\*)/.test(part)) return " ";
  return /^["`[]\w+["`\]]$/.test(part) ? `"${part.slice(1, -1)}"` : "?";
}

function read(sql: string): Statement {
  const { text } = readStatement(sql);
  if (text.startsWith("pragma ")) return { ...NOTHING, text };
  const statement = readStatement(text.replace(ON_CONFLICT, (_, verb = "insert") => verb));
  // A `select` counts as a plain read even if it calls functions, because no SQLite function writes or locks.
  if (!/^(select|with)\b/.test(text) || statement.writes.length > 0) return { ...statement, text };
  return { ...NOTHING, text, reads: statement.reads, kind: statement.reads.length > 0 ? "read" : "none" };
}
