/**
 * One write of a fault-free request, as the store proxy recorded it. The report bases its advice about transactions on
 * these writes.
 */
export interface PlainWrite {
  /** The beginning of the statement, without values. */
  readonly text: string;
  /** Writes with the same number commit together. Numbers rise in the order of the commits, from 1. */
  readonly commit: number;
  /** The statement's values include the client's key or its hash. */
  readonly hasKey: boolean;
  /** The statement writes a table that the `effects` query reads. */
  readonly isEffect: boolean;
  /**
   * The store's name in the target file, plus the database name if the server has several. Absent if the request uses
   * only one database.
   */
  readonly database?: string;
}
