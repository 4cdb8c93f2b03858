/**
 * An error that the user can correct, such as a wrong option or a missing server. Its code decides the exit code of the
 * command. Its message says what was found, what was expected, and what to do. What a run finds out about a target is
 * not a `Failure`, but a finding.
 */
export type FailureCode =
  /** The command line or a file of the user is wrong. */
  | "usage"
  /** The target, the database, or another server does not start or does not respond. */
  | "not-ready"
  /** Only some targets need the missing part. The run skips this target and says so. */
  | "unavailable"
  /** A server that was running has gone. */
  | "target-lost";

export class Failure extends Error {
  readonly code: FailureCode;

  constructor(code: FailureCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "Failure";
    this.code = code;
  }
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join("; ");
  return error instanceof Error ? error.message : String(error);
}
