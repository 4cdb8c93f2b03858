/** Searches source code for a statement that deletes old rows. This heuristic can withhold a pass, but never grant one. */

/** How far from the word `delete` to look for the table name and the age condition. */
const NEAR_CHARACTERS = 120;
/** Matches a condition such as `created_at < …`, in SQL or in an ORM call. The column may have any name. */
const IS_OLDER =
  /\bwhere\s[^;`]*?\w"?\s*<(?!>)|\.\w+ <=? |["'],\s*["']<=?["']|["']\w+ <=? [?:$@%]|(at|on|until|time|expir\w*|created)"?\s*<|(\b|__)lte?\b|LessThan|[a-z]Before\(|(at|time|date)Before/i;

export function deletesOldRows(code: string, table: string): boolean {
  const plain = (text: string): string => text.toLowerCase().replaceAll("_", "");
  const model = plain(table).replace(/s$/, "");
  return [...code.matchAll(/(?<!\bon )delete|destroy/gi)].some(({ index }) => {
    const near = code.slice(Math.max(0, index - NEAR_CHARACTERS), index + NEAR_CHARACTERS);
    return plain(near).includes(model) && IS_OLDER.test(near);
  });
}
