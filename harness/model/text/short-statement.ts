/**
 * Shortens SQL for display. Lists of columns and values are removed first, because the table and the condition matter
 * more.
 */

const CHARACTERS_MIN = 20;
/** Shorter parts are kept, because replacing them with `…` saves too little. */
const PART_CHARACTERS_MIN = 12;

const LISTS: readonly ((text: string) => string)[] = [
  (text) => text.replace(/::[a-z]+( varying| with(out)? time zone)?(\[\])?/g, "").replace(/(?<=\() | (?=\))/g, ""),
  // Shorten a Redis script call, which can have dozens of keys and values.
  (text) => text.replace(/^(eval\w*|fcall\w*) \S+ \S+ (\S+ \S+) .*/s, "$1 … $2 …"),
  // Drop a redundant alias, as in `keys as keys where keys.key = $1`.
  (text) => text.replace(/\b(from|update) ([^ (]+) (?:as )?\2\b/, "$1 $2"),
  // Keep the column list of a `select` if it calls a lock function.
  (text) => without(text, /\bselect /g, /(?<!distinct) from /y, (list) => (/lock\w*\(/.test(list) ? list : "…")),
  (text) => without(text, / returning /g, /$/y),
  (text) => without(text, /(?<=\binsert (ignore )?into [^ (]+ ?\([^()]*\) )(?=values)/g, AFTER_VALUES),
  withoutOnlyQualifier,
  (text) => without(text, /\binsert (ignore )?into [^ (]+(?= ?\()/g, AFTER_VALUES, () => " …"),
  (text) => text.replace("… returning …", "…"),
  // Drop a derived table that reads no real table, as some ORMs generate.
  (text) => without(text, /\bfrom (?=\()/g, / where /y, (table) => (/\bfrom [a-z]/.test(table) ? table : "…")),
  (text) => without(text, /\border by /g, / (limit|for|offset) /y),
  (text) => without(text, /\b(set|key update) [^,()]+,/g, / (where|from|returning) /y, () => " …"),
];

/** Rules for subqueries. They apply last, because subqueries have their own conditions. */
const QUERIES: typeof LISTS = [
  (text) => without(text, /\b[a-z_]+ as (materialized )?\((?=select)/g, /$/y, withOnlyLock),
  (text) => without(text, /\((?=select )/g, /$/y, withOnlyLock),
];

const AFTER_VALUES = / (on conflict|on duplicate|returning|where)\b/y;

/**
 * Removes lists until the text has at most `wanted` characters. Other parts, such as conditions, are cut only if it
 * exceeds `most`.
 */
export function shortStatement(text: string, wanted: number, most = wanted): string {
  const withoutLists = LISTS.reduce((short, shorten) => (short.length > wanted ? shorten(short) : short), text);
  const plain = QUERIES.reduce((short, shorten) => (short.length > most ? shorten(short) : short), withoutLists);
  return withoutMiddle(plain, Math.max(CHARACTERS_MIN, most));
}

/** Shortens the text after each match of `start`, up to `stop` or the end of the enclosing parentheses. */
function without(text: string, start: RegExp, stop: RegExp, shorten: (part: string) => string = () => "…"): string {
  let [short, done] = ["", 0];
  for (const { index, 0: found } of text.matchAll(start)) {
    const from = index + found.length;
    if (from < done) continue;
    const to = endOfPart(text, from, stop);
    if (to - from < PART_CHARACTERS_MIN) continue;
    short += text.slice(done, from) + shorten(text.slice(from, to));
    done = to;
  }
  return short + text.slice(done);
}

function endOfPart(text: string, from: number, stop: RegExp): number {
  for (let [index, depth] = [from, 0]; index < text.length; index += 1) {
    stop.lastIndex = index;
    if (depth === 0 && (text[index] === ")" || stop.test(text))) return index;
    depth += text[index] === "(" ? 1 : text[index] === ")" ? -1 : 0;
  }
  return text.length;
}

function withOnlyLock(query: string): string {
  return `select …${/ for (no key )?update( skip locked| nowait)?/.exec(query)?.[0] ?? ""}`;
}

/**
 * Removes the table qualifier if only one is used. With several, `a.id = b.id` and `id = excluded.id` would lose their
 * meaning.
 */
function withoutOnlyQualifier(text: string): string {
  const qualifier = /(?<!\b(from|into|update|join) )\b[a-z0-9_]+\.(?=[a-z])/g;
  const used = new Set(text.match(qualifier));
  return used.size === 1 && !used.has("excluded.") ? text.replace(qualifier, "") : text;
}

/** Cuts out the middle, because the table is at the start and the condition at the end. */
function withoutMiddle(text: string, most: number): string {
  if (text.length <= most) return text;
  const half = Math.floor(most / 2) - 1;
  const [head, tail] = [text.slice(0, half), text.slice(1 - half)];
  return `${head.replace(/ \S{0,20}$/, "")} … ${tail.replace(/^\S{0,20} /, "")}`.replace(/(… )+…/, "…");
}
