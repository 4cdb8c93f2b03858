/**
 * Sanitises all text of a report for display. Escapes invisible and bidirectional characters, so that a response cannot
 * disguise its content. Truncates long text, and says how much was removed.
 */

/** Matches invisible characters. Keeps zero-width joiners, which some languages and emoji need. */
const HIDDEN = /[\p{Cs}\p{Co}\p{Cn}\u2028\u2029]|(?![\u200c\u200d])\p{Cf}|(?![\t\n])\p{Cc}/gu;

/**
 * The most entries to keep per object. A response may have thousands of headers, while the report's own objects stay
 * well below this limit.
 */
const ENTRIES_MAX = 100;

export function readable<Value>(value: Value, charactersMax = 4_000): Value {
  return shown(value, charactersMax) as Value;
}

function shown(value: unknown, charactersMax: number): unknown {
  if (typeof value === "string") return visible(cut(value, charactersMax));
  if (Array.isArray(value)) return value.map((one) => shown(one, charactersMax));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value);
  const left = entries.length - ENTRIES_MAX;
  return Object.fromEntries([
    ...entries
      .slice(0, ENTRIES_MAX)
      .map(([name, part]) => [visible(cut(name, charactersMax)), shown(part, charactersMax)] as const),
    ...(left > 0 ? [["…", `${left} more, see history.ndjson`]] : []),
  ]);
}

function visible(text: string): string {
  return text.replace(HIDDEN, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
    return `‹U+${code}›`;
  });
}

function cut(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  return `${text.slice(0, charactersMax)}… (${text.length - charactersMax} more characters, see report.json or history.ndjson)`;
}
