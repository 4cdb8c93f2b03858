/** A table of texts, which the terminal, Markdown, and HTML each lay out in their own way. */

/** The headings, and then the rows. */
export type Table = readonly (readonly string[])[];

/** A table without rows has no headings either. */
export function tableOf(head: readonly string[], rows: Table): Table {
  return rows.length === 0 ? [] : [head, ...rows];
}
