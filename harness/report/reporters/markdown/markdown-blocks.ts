/** The blocks of all Markdown reports. Each ends with an empty line, unless it has no content. */
import type { Table } from "../table.ts";

/** The cells must be escaped already. `ruleOf` gives the alignment of a column, such as `---:`. */
export function tableBlock([head, ...rows]: Table, ruleOf = (_column: number): string => "---"): readonly string[] {
  if (head === undefined) return [];
  return paragraph([head, head.map((_, column) => ruleOf(column)), ...rows].map((row) => `| ${row.join(" | ")} |`));
}

export function paragraph(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [...lines, ""];
}

/** `title` is a paragraph of its own, above the lines. */
export function titled(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [title, "", ...lines, ""];
}

export function folded(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`<details><summary>${title}</summary>`, "", ...lines, "</details>", ""];
}
