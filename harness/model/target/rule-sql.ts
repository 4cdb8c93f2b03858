/**
 * Extracts the single SQL statement of a user-defined rule. This code recognises only quotes and comments, and the
 * database parses the rest.
 */

/** Matches quoted text and comments. The first pattern is for PostgreSQL and SQLite, and the second for MySQL. */
const SKIPPED = [
  /(--[^\n]*|\/\*[\s\S]*?\*\/)|\be'(?:\\[\s\S]|[^'\\])*'|'[^']*'|"[^"]*"|`[^`]*`|\$([a-z_]*)\$[\s\S]*?\$\2\$/gi,
  /(--\s[^\n]*|#[^\n]*|\/\*[\s\S]*?\*\/)|'(?:\\[\s\S]|[^'\\])*'|"(?:\\[\s\S]|[^"\\])*"|`[^`]*`/g,
] as const;

const QUERY = /^[\s(]*(select|with|values|table)\b/i;

export interface RuleStatement {
  /** The first statement, without its semicolon. */
  readonly sql: string;
  /** `sql` without comments. */
  readonly code: string;
  readonly isQuery: boolean;
  readonly isAlone: boolean;
}

/** Parses the text with the first SQL dialect in which it is a single query. */
export function statementOf(text: string): RuleStatement {
  const [standard, mysql] = [statementBy(SKIPPED[0], text), statementBy(SKIPPED[1], text)];
  return [standard, mysql].find(({ isQuery, isAlone }) => isQuery && isAlone) ?? standard;
}

/** Returns the table name without its schema, if the query reads exactly one table. */
export function onlyTableOf(text: string): string | undefined {
  const { code } = statementOf(text);
  const tables = [...code.matchAll(/\b(?:from|join)\s+(?:[\w"`]+\.)?["`]?(\w+)/gi)].map(([, table]) => table);
  return new Set(tables).size === 1 ? tables[0] : undefined;
}

function statementBy(skipped: RegExp, text: string): RuleStatement {
  const masked = text.replace(skipped, (whole, comment?: string) => (comment ? " " : "'").repeat(whole.length));
  const end = masked.includes(";") ? masked.indexOf(";") : masked.length;
  const sql = text.slice(0, end);
  const code = sql.replace(skipped, (whole, comment?: string) => (comment ? " " : whole)).trim();
  return { sql, code, isQuery: QUERY.test(code), isAlone: /^[;\s]*$/.test(masked.slice(end)) };
}
