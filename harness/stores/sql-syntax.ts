/** The SQL that differs between stores when `init` looks for the ground truth. */
export interface SqlSyntax {
  /** Lists each readable column, as `owner`, `name`, and `type`. Names are written as SQL needs them. */
  readonly columns: string;
  /** SQL for the transaction that wrote a row. */
  readonly transaction: string;
  /** How to write `key` as a column name. */
  readonly key: string;
  asText(column: string): string;
  /** The text at a JSON pointer of a JSON column. */
  inJson(column: string, pointer: string): string;
}
