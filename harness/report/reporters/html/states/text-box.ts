/** Wraps and measures the text of a picture. No browser is at hand, so the picture uses a font of fixed width. */

export interface Line {
  readonly text: string;
  readonly kind: "name" | "step" | "detail" | "mark";
}

export interface TextBox {
  readonly lines: readonly Line[];
  readonly width: number;
  readonly height: number;
}

export const LINE_PIXELS = 16;
const PADDING_PIXELS = 7;
const COLUMN_PIXELS = 7.3;
const COLUMNS_MAX = 24;
/** A longer text loses its middle, because its end may be an amount. The table has all of it. */
const LINES_PER_TEXT_MAX = 3;
const WIDE = /[\u1100-\u115f\u2e80-\ud7a3\uf900-\ufaff\uff00-\uff60\u{1f000}-\u{3ffff}]/gu;

export function textBox(texts: readonly Line[]): TextBox {
  const lines = texts.flatMap(({ text, kind }) => linesOf(text).map((line) => ({ text: line, kind })));
  return {
    lines,
    width: Math.ceil(Math.max(0, ...lines.map(({ text }) => columnsOf(text))) * COLUMN_PIXELS) + 2 * PADDING_PIXELS,
    height: lines.length * LINE_PIXELS + PADDING_PIXELS,
  };
}

function linesOf(text: string): readonly string[] {
  const fits = (part: string): boolean => columnsOf(part.trimEnd()) <= COLUMNS_MAX;
  const parts = text
    .replace(/\s+/g, " ")
    .split(/(?<= )/)
    .flatMap((word) => (fits(word) ? word : word.split(/(?<=[./_])/)))
    .flatMap((part) => (fits(part) ? part : [...part]));
  const lines: string[] = [];
  for (const part of parts) lines.push(lines.length > 0 && fits(lines.at(-1) + part) ? lines.pop() + part : part);
  const kept =
    lines.length > LINES_PER_TEXT_MAX ? [...lines.slice(0, LINES_PER_TEXT_MAX - 1), `…${lines.at(-1)}`] : lines;
  return kept.map((line) => line.trim());
}

function columnsOf(text: string): number {
  return text.replace(WIDE, "..").length;
}
