/** An excerpt of the service's code as numbered lines, with a mark at the line in question. */
import { lineText, type SourceExcerpt, type SourceLine } from "../../../core/source-line.ts";

export function excerptIn(code: readonly SourceExcerpt[] = [], line?: SourceLine): SourceExcerpt | undefined {
  return line && code.find((one) => lineText(one) === lineText(line));
}

/** Leaves out empty lines, and the indentation that all lines share. The marked line starts with `>`. */
export function codeLines(excerpt: SourceExcerpt | undefined): readonly string[] {
  if (excerpt === undefined) return [];
  const { line, first, lines } = excerpt;
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
  const digits = String(first + lines.length - 1).length;
  return lines.flatMap((text, at) =>
    text === ""
      ? []
      : `${first + at === line ? ">" : " "} ${String(first + at).padStart(digits)} | ${text.slice(indent)}`,
  );
}
