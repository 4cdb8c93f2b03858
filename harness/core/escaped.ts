/**
 * Makes untrusted text safe to print: it cannot start a new line, move the cursor, or issue a command to a CI server.
 */

const CONTROL = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu;
/**
 * Matches log commands of CI servers. GitHub Actions reads `::error::` at the start of a line and `##[error]` anywhere.
 * Azure and TeamCity use `##name[`.
 */
const CI_COMMAND = /(?<=^\s*):(?=:[a-z])|#(?=#[a-z]*\[)/gi;
const NAMED: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** The text on one line, with escapes such as `\n` and `\x1b`. */
export function escaped(text: string): string {
  return text.replace(CONTROL, escapeOf).replace(CI_COMMAND, escapeOf);
}

/** Like `escaped`, but keeps line breaks, as for a message that quotes a log. */
export function escapedLines(text: string): string {
  return text.replaceAll("\t", "    ").split(/\r?\n/).map(escaped).join("\n");
}

/**
 * Escapes a POSIX shell command onto one line. A quoted word with control characters becomes a `printf` call, so that
 * it keeps its value.
 */
export function escapedCommand(command: string): string {
  let start = "";
  const line = command.replace(/\\.|"[^"]*"|'[^']*'/g, (word) => {
    if (!word.startsWith("'") || escaped(word) === word) return word;
    // Append trailing line breaks separately, because the shell's command substitution strips them.
    const text = word.slice(1, -1).replace(/\n+$/, "");
    const breaks = "${nl%.}".repeat(word.length - 2 - text.length);
    if (breaks !== "") start = "nl=$(printf '\\n.'); ";
    const format = text.replaceAll("\\", "\\\\").replace(CONTROL, octalOf).replace(CI_COMMAND, octalOf);
    return `"$(printf %b '${format}')${breaks}"`;
  });
  return escaped(start + line);
}

function octalOf(character: string): string {
  const bytes = [...new TextEncoder().encode(character)];
  return NAMED[character] ?? bytes.map((byte) => `\\0${byte.toString(8).padStart(3, "0")}`).join("");
}

function escapeOf(character: string): string {
  const code = character.charCodeAt(0);
  const hex = code.toString(16);
  return NAMED[character] ?? (code < 0x80 ? `\\x${hex.padStart(2, "0")}` : `\\u${hex.padStart(4, "0")}`);
}
