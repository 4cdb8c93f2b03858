/** Shortens SQL for people. Lists of columns and values go first, because the table and the condition say more. */

const CHARACTERS_MIN = 20;

const LONG_PARTS: readonly (readonly [RegExp, string])[] = [
  [/::[a-z]+( varying| with(out)? time zone)?/g, ""],
  // `keys as keys where keys.key = $1`
  [/\b(from|update) ([^ (]+) (?:as )?\2\b/, "$1 $2"],
  // An ORM may look at a made-up table first.
  [/^select\b.{12,}?\bfrom (?=[a-z])/, "select … from "],
  [/ returning .{12,}$/, " returning …"],
  [/\b(insert into [^ (]+ ?\([^()]*\)) values ?\(.*?(?= on conflict\b| on duplicate\b|$)/, "$1 …"],
  [/\b[a-z0-9_]+\.(?=[a-z])/g, ""],
  [/^with\b.*?\b(?=(insert into|update|delete from) [a-z])/, "with … "],
  [/\b(insert into [^ (]+) ?\(.*?(?= on conflict\b| on duplicate\b|$)/, "$1 …"],
  [/^(update \S+ set [^,]+),.*?(?= where\b)/, "$1, …"],
];

export function shortStatement(text: string, characters: number): string {
  const most = Math.max(CHARACTERS_MIN, characters);
  let short = text;
  for (const [long, brief] of LONG_PARTS) {
    if (short.length <= most) return short;
    short = short.replace(long, brief);
  }
  return short.length <= most ? short : `${short.slice(0, most - 1)}…`;
}
