/** What the schema, the values, and experiments show about the places of a journey. No name of a table or column decides here. */

export interface RoleEvidence {
  /** Their new rows hold the key of their request, or its hash. */
  readonly holdsKey: readonly string[];
  /** Those of `holdsKey` that store the response, or nothing but the key, times, and hashes. */
  readonly keyRecords: readonly string[];
  /** The service reads them without a request, as a queue of jobs is read. */
  readonly polled: readonly string[];
  /** A clean play writes them and leaves nothing there, as with a lock. */
  readonly transient: readonly string[];
  /** A clean play without their rows fills them again, and is otherwise unchanged. */
  readonly caches: readonly string[];
  /** By `table.column`, for the numbers that the journey writes. */
  readonly numbers: Readonly<Record<string, NumberEvidence>>;
}

/** `id`: a primary or foreign key. `label`: a text or a boolean. `decimal`: a type with fractions. */
export type ColumnType = "id" | "label" | "decimal";

export interface NumberEvidence {
  readonly type?: ColumnType;
  /** Each of its values is the id of a row, or a part of the request's path. */
  readonly isKnownId?: true;
  /** The fields of the request that have the same number. */
  readonly fields?: readonly string[];
}
