/** Wraps text to the width of the brief report. */

export const LINE_CHARACTERS_MAX = 100;

/**
 * Matches text that must not be split. Users copy code in backticks and the text after an arrow. No line may start with
 * `::`, because GitHub Actions would read it as a command.
 */
const WORD = /→ .*|(?:`[^`]*`| +::|\S)+/g;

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

/** Whether the line fits the width, ignoring colour codes. */
export function fits(line: string): boolean {
  return line.replace(/\p{Cc}\[\d+m/gu, "").length <= LINE_CHARACTERS_MAX;
}
