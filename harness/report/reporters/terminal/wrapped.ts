/** Wraps text to the width of the brief report. */

/** The width of tables and traces if the output is no terminal. */
export const LINE_CHARACTERS_MAX = 100;
const CONTINUED = "  ";

/**
 * Matches text that must not be split. Users copy code in backticks and the text after an arrow. No line may start with
 * `::`, because GitHub Actions would read it as a command. A method stays with its path, and a finding's number with the
 * last word.
 */
const WORD = /→ .*|(?:`[^`]*`| +::|(?<=\b[A-Z]+) (?=\/)| +(?=\[\d+\]$)|\S)+/g;

export function wrapped(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text];
  const lines: string[] = [];
  for (const word of text.match(WORD) ?? []) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

/** Wraps `text` with a hanging indent as wide as `start`. */
export function hanging(start: string, text: string, width: number): readonly string[] {
  return wrapped(text, width - start.length).map(
    (line, index) => (index === 0 ? start : " ".repeat(start.length)) + line,
  );
}

/** Wraps text with a hanging indent. Without a `width`, as for a file or a pipe, the text stays on one line. */
export function paragraph(text: string, width = Infinity, indent = ""): readonly string[] {
  const lines = wrapped(text, width - indent.length - CONTINUED.length);
  return lines.map((line, index) => indent + (index === 0 ? "" : CONTINUED) + line);
}
