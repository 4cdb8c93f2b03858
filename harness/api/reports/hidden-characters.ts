/** Finds characters in a file of known failures that a reader cannot see, and that keep a name from matching. */

/** Any space but the ordinary one, and characters without a width. */
const HIDDEN = /(?! )[\p{Zs}\p{Cf}]/u;
/** Notes and comments are never compared. */
const FREE_TEXT = /"note"\s*:\s*"(?:[^"\\]|\\.)*"|^\s*(\/\/|#).*/g;

/** One warning for each line that has such a character. It begins with the line and the column. */
export function hiddenCharactersIn(text: string): readonly string[] {
  return text.split("\n").flatMap((line, index) => {
    const match = HIDDEN.exec(line.replace(FREE_TEXT, ({ length }) => " ".repeat(length)));
    if (match === null) return [];
    const code = (match[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
    const name = code === "00A0" ? "a non-breaking space" : "an invisible character";
    return `${index + 1}:${match.index + 1}: found ${name} (U+${code}), so this name may match nothing. Type the name again`;
  });
}
