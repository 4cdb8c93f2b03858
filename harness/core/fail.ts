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

/** Code decides by these, and not by the message. */
interface FailureFacts {
  readonly service?: ServiceTrouble | undefined;
  /** The command of `start` that has failed, such as `install`. Default: that of its cause. */
  readonly step?: string | undefined;
  /** The response that a plain request got in place of a success, and the start of the message that says so. */
  readonly refusal?: { readonly status: number; readonly words: string } | undefined;
}

export class Failure extends Error {
  readonly code: FailureCode;
  readonly service: ServiceTrouble | undefined;
  readonly step: FailureFacts["step"];
  readonly refusal: FailureFacts["refusal"];

  constructor(code: FailureCode, message: string, options?: ErrorOptions & FailureFacts) {
    super(withUserPaths(message), options);
    this.name = "Failure";
    this.code = code;
    this.service = options?.service;
    this.step = options?.step ?? (options?.cause instanceof Failure ? options.cause.step : undefined);
    this.refusal = options?.refusal;
  }
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join("; ");
  return error instanceof Error ? error.message : String(error);
}
