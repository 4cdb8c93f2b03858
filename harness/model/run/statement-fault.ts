/** The faults that the store proxy injects at one statement of a request, and the statements that can get them. */

export const STATEMENT_FAULTS = ["write-refused", "deadlock", "serialization-failure", "reply-lost"] as const;
export type StatementFault = (typeof STATEMENT_FAULTS)[number];

/** The errors with which a store refuses a statement. */
export type Refusal = Exclude<StatementFault, "reply-lost">;

/** A statement or command that every plain request of an operation sends. */
export interface StatementPlace {
  /** Its name in the target file, such as `postgres.eu`. */
  readonly database: string;
  /** What the real server can do there. */
  readonly faults: readonly StatementFault[];
  /** Equal for the statements of one transaction. */
  readonly transaction: number;
  /** It or its transaction names the request. Otherwise it may be a statement of a job. */
  readonly isOwn: boolean;
}

export interface LearnedPlace extends StatementPlace {
  /** What other requests send there too. It does not name the database, because the key may decide which one gets the statement. */
  readonly name: string;
  /** Which of the request's statements of this name, from 1. */
  readonly pass: number;
}
