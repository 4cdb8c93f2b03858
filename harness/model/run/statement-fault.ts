/** The faults that the store proxy injects at one statement of a request, and the statements that can get them. */

export const STATEMENT_FAULTS = ["write-refused", "deadlock", "serialization-failure", "reply-lost"] as const;
export type StatementFault = (typeof STATEMENT_FAULTS)[number];

/** The errors with which a store refuses a statement. */
export type Refusal = Exclude<StatementFault, "reply-lost">;

/** A statement or command that every fault-free request of an operation sends. */
export interface StatementPlace {
  /** The database's name in the target file, such as `postgres.eu`. */
  readonly database: string;
  /** The faults that a real server could produce at this statement. */
  readonly faults: readonly StatementFault[];
  /** Equal for the statements of one transaction. */
  readonly transaction: number;
  /** The statement or its transaction identifies the request. If false, it may come from a background job. */
  readonly isOwn: boolean;
}

export interface LearnedPlace extends StatementPlace {
  /**
   * Identifies the statement across requests. It omits the database, because the key may decide which database gets the
   * statement.
   */
  readonly name: string;
  /** The position, from 1, among the request's statements with this name. */
  readonly pass: number;
  /** Set if the statement always names its request. An equal statement that names none is then a job's. */
  readonly needsOwner?: true;
}
