/** Searches code for a statement that deletes old rows. This heuristic can withhold a tick, but never grant one. */

/** How far from the word `delete` to look for the table name and the age condition. */
const NEAR_CHARACTERS = 120;
/** Matches a condition such as `created_at < …`, in SQL or in an ORM call. The column may have any name. */
const IS_OLDER =
  /\bwhere\s[^;`]*?\w"?\s*<(?!>)|\.\w+ <=? |["'],\s*["']<=?["']|["']\w+ <=? [?:$@%]|(at|on|until|time|expir\w*|created)"?\s*<|(\b|__)lte?\b|LessThan|[a-z]Before\(|(at|time|date)Before/i;
/** Matches the choice of all rows but the newest, such as `offset 1000` or `max(id) - 1000`. */
const BEYOND_NEWEST = /\boffset\b|\bnot\s+in\s*\([^;`]*\blimit\b|\b(max|count)\s*\([^;`]*\)\s*-|\brow_number\b/i;

export function deletesOldRows(code: string, table: string): boolean {
  return deletionsIn(code, table).some(({ before, after }) => IS_OLDER.test(before + after));
}

export function deletesByCount(code: string, table: string): boolean {
  return deleteStatementsIn(code, table).some((one) => BEYOND_NEWEST.test(one));
}

export function deleteStatementsIn(code: string, table: string): readonly string[] {
  return deletionsIn(code, table).map(({ after }) => after.split(/[;`]/)[0]?.toLowerCase() ?? "");
}

/** The code around each deletion that names the table, or its model. */
function deletionsIn(code: string, table: string) {
  const plain = (text: string): string => text.toLowerCase().replaceAll("_", "");
  const model = plain(table).replace(/s$/, "");
  return [...code.matchAll(/(?<!\bon )delete|destroy/gi)]
    .map(({ index }) => ({
      before: code.slice(Math.max(0, index - NEAR_CHARACTERS), index),
      after: code.slice(index, index + NEAR_CHARACTERS),
    }))
    .filter(({ before, after }) => plain(before + after).includes(model));
}
