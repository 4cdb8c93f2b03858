/** Finds invisible characters in a file of known failures. They would prevent a name from matching. */

/** Any space but the ordinary one, and characters without a width. */
const HIDDEN = /(?! )[\p{Zs}\p{Cf}]/u;
/** Matches `note` fields and comments. Invisible characters are harmless there, because that text is never compared. */
const FREE_TEXT = /"note"\s*:\s*"(?:[^"\\]|\\.)*"|^\s*(\/\/|#).*/g;

/** Returns a warning for each line with an invisible character. Each warning starts with `line:column`. */
export function hiddenCharactersIn(text: string): readonly string[] {
  return text.split("\n").flatMap((line, index) => {
    const match = HIDDEN.exec(line.replace(FREE_TEXT, ({ length }) => " ".repeat(length)));
    if (match === null) return [];
    const code = (match[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
    const name = code === "00A0" ? "a non-breaking space" : "an invisible character";
    return `${index + 1}:${match.index + 1}: found ${name} (U+${code}), so this name may match nothing. Type the name again`;
  });
}
