/**
 * Finds the quoted parts of a text in one pass. A regular expression for a whole part would overflow V8's stack if the
 * part is long.
 */

/**
 * `open` is the opening delimiter at offset `from`. Returns the offset after the part, or -1 if the part is
 * unterminated.
 */
export type PartEnd = (text: string, open: string, from: number) => number;

/**
 * Pieces are joined in batches of this size, because millions of short strings need far more memory than their text.
 */
const PIECES_MAX = 4_096;

/**
 * Replaces each quoted part. `openers` is a global pattern for the opening delimiters. An unterminated part stays
 * unchanged.
 */
export function withQuotedParts(
  text: string,
  openers: RegExp,
  endOf: PartEnd,
  replace: (part: string) => string,
): string {
  let done = "";
  const pieces: string[] = [];
  /**
   * The first characters of delimiters that are never closed. Remembering them avoids rescanning the rest of the text.
   */
  const endless = new Set<string | undefined>();
  let at = 0;
  for (let found = nextMatch(openers, text, 0); found !== null; ) {
    const { 0: open, index } = found;
    const end = endless.has(open[0]) ? -1 : endOf(text, open, index);
    if (end < 0) endless.add(open[0]);
    else {
      pieces.push(text.slice(at, index), replace(text.slice(index, end)));
      if (pieces.length >= PIECES_MAX) done += pieces.splice(0).join("");
      at = end;
    }
    found = nextMatch(openers, text, end < 0 ? index + open.length : end);
  }
  return done + pieces.join("") + text.slice(at);
}

/** Returns the next match from offset `from`. `pattern` must have the `g` or `y` flag. */
export function nextMatch(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

/**
 * Returns the offset after the quoted text that opens at `from`, or -1 if it is never closed. A doubled quote is an
 * escaped quote.
 */
export function afterQuotes(text: string, from: number, { hasEscapes = false } = {}): number {
  const quote = text[from];
  for (let at = from + 1; at < text.length; at += 1) {
    if (text[at] === quote && text[at + 1] !== quote) return at + 1;
    if (text[at] === quote || (hasEscapes && text[at] === "\\")) at += 1;
  }
  return -1;
}

/** The offset after the next `mark`, or -1. */
export function afterMark(text: string, mark: string, from: number): number {
  const at = text.indexOf(mark, from);
  return at < 0 ? -1 : at + mark.length;
}

/** The offset of the next line break, or the end of the text. */
export function lineEnd(text: string, from: number): number {
  const at = text.indexOf("\n", from);
  return at < 0 ? text.length : at;
}
