import { withUserPaths } from "./user-paths.ts";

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

/** Where the service itself has failed. */
export interface ServiceTrouble {
  /** `step`: a command such as `start.migrate`. */
  readonly at: "step" | "start" | "request";
  /** The replica that did not start. */
  readonly replica?: number;
  /** It was still running when its time to start was over. */
  readonly isLate?: boolean;
}

export class Failure extends Error {
  readonly code: FailureCode;
  readonly service: ServiceTrouble | undefined;

  constructor(code: FailureCode, message: string, options?: ErrorOptions & { service?: ServiceTrouble | undefined }) {
    super(withUserPaths(message), options);
    this.name = "Failure";
    this.code = code;
    this.service = options?.service;
  }
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join("; ");
  return error instanceof Error ? error.message : String(error);
}
