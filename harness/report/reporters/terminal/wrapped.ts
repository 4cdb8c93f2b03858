/** The width of the brief report, and how a longer text is broken. */

export const LINE_CHARACTERS_MAX = 100;

/** People paste code in backticks, and what follows an arrow, so those stay whole. GitHub reads a line that starts with `::`. */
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

/** Further lines begin below the start of the text. */
export function hanging(start: string, text: string, width: number): readonly string[] {
  return wrapped(text, width - start.length).map(
    (line, index) => (index === 0 ? start : " ".repeat(start.length)) + line,
  );
}

/** Colours take no room. */
export function fits(line: string): boolean {
  return line.replace(/\p{Cc}\[\d+m/gu, "").length <= LINE_CHARACTERS_MAX;
}
