/** Shortens SQL for people. Lists of columns and values go first, because the table and the condition say more. */

const CHARACTERS_MIN = 20;

const STEPS: readonly ((text: string) => string)[] = [
  (text) => text.replace(/::[a-z]+( varying| with(out)? time zone)?/g, ""),
  // `keys as keys where keys.key = $1`
  (text) => text.replace(/\b(from|update) ([^ (]+) (?:as )?\2\b/, "$1 $2"),
  // An ORM may look at a made-up table first. The `from` of `extract` names no table.
  (text) => text.replace(/^select\b.{12,}?\b(?<!\(\w+ |distinct )from (?=[a-z])/, "select … from "),
  (text) => text.replace(/ returning .{12,}$/, " returning …"),
  (text) =>
    text.replace(/\b(insert into [^ (]+ ?\([^()]*\)) values ?\(.*?(?= on conflict\b| on duplicate\b|$)/, "$1 …"),
  withoutOnlyQualifier,
  (text) => text.replace(/^with\b.*?\b(?=(insert into|update|delete from) [a-z])/, "with … "),
  (text) => text.replace(/\b(insert into [^ (]+) ?\(.*?(?= on conflict\b| on duplicate\b|$)/, "$1 …"),
  (text) => text.replace(/\b(set [^,()]+),.*?(?= where\b|$)/, "$1, …"),
];

export function shortStatement(text: string, characters: number): string {
  const most = Math.max(CHARACTERS_MIN, characters);
  let short = text;
  for (const shorten of STEPS) {
    if (short.length <= most) return short;
    short = shorten(short);
  }
  return short.length <= most ? short : `${short.slice(0, most - 1)}…`;
}

/** Several qualifiers stay: `a.id = b.id` and `id = excluded.id` would lose their meaning. */
function withoutOnlyQualifier(text: string): string {
  const qualifier = /\b[a-z0-9_]+\.(?=[a-z])/g;
  const used = new Set(text.match(qualifier));
  return used.size === 1 && !used.has("excluded.") ? text.replace(qualifier, "") : text;
}
