/** A row that the service wrote. */
export interface WrittenRow {
  /** The table name as written in SQL. */
  readonly table: string;
  readonly cells: readonly Cell[];
}

export interface Cell {
  /** The column name as written in SQL, quoted if necessary. */
  readonly column: string;
  readonly type: string;
  readonly text: string | null;
}

/** Removes SQL quotes from a name. */
export function bare(name: string): string {
  return name.replace(/^(["`])(.*)\1$/s, "$2");
}

export function sqlText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Is one of the texts somewhere in the row? */
export function holds({ cells }: WrittenRow, texts: readonly string[]): boolean {
  return cells.some(({ text }) => texts.some((one) => text?.includes(one)));
}
