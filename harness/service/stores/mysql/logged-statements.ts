/** Parses the statements that the binary log stores as SQL text, such as `truncate` and `drop table`. */

/** Matches leading comments, except those that begin with `!`, because the server executes them. */
const LEADING_COMMENTS = /^(?:\s|\/\*(?!M?!).*?\*\/|(?:--\s|#)[^\n]*)*/s;
const NAME = '`(?:[^`]|``)+`|"(?:[^"]|"")+"|[\\w$\\u0080-\\uffff]+';
const TABLES = new RegExp(String.raw`(?:^|,)\s*(?:(${NAME})\s*\.\s*)?(${NAME})\s*`, "gy");
const REMOVAL = /^(?:(truncate)(?:\s+table\b)?|drop\s+table(?:\s+if\s+exists)?|create\s+or\s+replace\s+table)\b/i;

export interface Removal {
  readonly kind: "truncate" | "drop";
  readonly tables: readonly string[];
}

export function writesRows(query: string): boolean {
  return /^(insert|update|delete|replace)\b/i.test(query.replace(LEADING_COMMENTS, ""));
}

/** Returns the tables of `database` that the statement empties or drops. `used` is the session's current database. */
export function removalIn(query: string, used: string, database: string): Removal | null {
  const text = query.replace(LEADING_COMMENTS, "");
  const [head, truncate] = REMOVAL.exec(text) ?? [];
  if (head === undefined) return null;
  const tables = [...text.slice(head.length).matchAll(TABLES)].flatMap(([, schema, table = ""]) =>
    (schema === undefined ? used : unquoted(schema)) === database ? unquoted(table) : [],
  );
  return { kind: truncate === undefined ? "drop" : "truncate", tables };
}

function unquoted(name: string): string {
  const [quote = ""] = /^[`"]/.exec(name) ?? [];
  return quote === "" ? name : name.slice(1, -1).replaceAll(quote + quote, quote);
}
