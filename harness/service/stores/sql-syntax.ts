/** The dialect-specific SQL that finds an operation's effects in a database. */
export interface SqlSyntax {
  /**
   * A query that lists each readable column as `owner` (its table), `name`, and `type`. The names are quoted for SQL.
   */
  readonly columns: string;
  asText(column: string): string;
  /** Returns SQL that extracts the text at a JSON pointer from a JSON column. */
  inJson(column: string, pointer: string): string;
}
