/** Finds SQL statements in the source of a call. It ignores prose such as "delete from the list first". */

const NAME = String.raw`(?:only\s+)?(?:[\w"\x60]+\.)?\\?["\x60]?([\w$]+|\$?\{[^}]*\})\\?["\x60]?`;
const WRITE = new RegExp(
  [
    String.raw`\b(?:insert|replace|merge)(?:\s+or\s+\w+|\s+ignore)?\s+into\s+${NAME}\s*(?:\(|\$|(?:as|values|select|set|default|using)\b|\w+\s+using\b)`,
    String.raw`(?<!\b(?:do|key|for)\s+)\bupdate\s+${NAME}\s+(?:(?:as\s+)?\w+\s+)?set\b`,
    String.raw`\bdelete\s+from\s+${NAME}\s*(?:(?:as\s+)?\w+\s+)?(?:(?:where|using|returning)\b|(?<!\s)["'\x60;])`,
  ].join("|"),
  "gi",
);
const OTHER = /["'`]\s*(select|with|begin|commit|rollback|savepoint|set local|show|pragma)\b/i;

/** Lists the tables that the SQL in `source` writes. Empty if the SQL only reads. Undefined if there is no SQL. */
export function sqlIn(source: string): readonly string[] | undefined {
  const tables = [...source.matchAll(WRITE)].map((found) => found.slice(1).find(Boolean) ?? "");
  return tables.length > 0 || OTHER.test(source) ? [...new Set(tables)] : undefined;
}
