/** Makes foreign text safe to print: it cannot start a line, move the cursor, or give a command to a CI server. */

const CONTROL = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu;
/** GitHub obeys `::error::` at the start of a line, and `##[error]` anywhere. Azure and TeamCity have `##name[`. */
const CI_COMMAND = /(?<=^\s*):(?=:[a-z])|#(?=#[a-z]*\[)/gi;
const NAMED: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** The text on one line, with escapes such as `\n` and `\x1b`. */
export function escaped(text: string): string {
  return text.replace(CONTROL, escapeOf).replace(CI_COMMAND, escapeOf);
}

/** For a message of several lines, such as one that quotes a log. */
export function escapedLines(text: string): string {
  return text.replaceAll("\t", "    ").split(/\r?\n/).map(escaped).join("\n");
}

/** A shell command on one line. A quoted word that needs escapes becomes `$'…'`, so that it keeps its value. */
export function escapedCommand(command: string): string {
  return escaped(
    command.replace(/\\.|"[^"]*"|'[^']*'/g, (word) =>
      word.startsWith("'") && escaped(word) !== word ? `$${word.replaceAll("\\", "\\\\")}` : word,
    ),
  );
}

function escapeOf(character: string): string {
  const code = character.charCodeAt(0);
  const hex = code.toString(16);
  return NAMED[character] ?? (code < 0x80 ? `\\x${hex.padStart(2, "0")}` : `\\u${hex.padStart(4, "0")}`);
}
