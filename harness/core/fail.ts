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
  /** An optional prerequisite is missing. The run skips the target that needs it, and says so. */
  | "unavailable"
  /** A server that was running has stopped or become unreachable. */
  | "target-lost";

/** The point at which the service under test failed. */
export interface ServiceTrouble {
  /** `step` means a setup command, such as `start.migrate`. */
  readonly at: "step" | "start" | "request";
  /** The replica that did not start. */
  readonly replica?: number;
  /** Whether the process was still running when its start timeout expired. */
  readonly isLate?: boolean;
}

/** The response that a request got in place of a success. */
export interface Refusal {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** The response in one short line. */
  readonly shown: string;
  /**
   * Which request was refused:
   * - `first`: the first try of `init`.
   * - `repeat`: a request that had succeeded before.
   * - `setup`: a login or a step of a `setup`.
   */
  readonly of?: "first" | "repeat" | "setup";
  /** The operation whose sample request was refused at the start of a run. */
  readonly endpoint?: string | undefined;
}

/** A likely fix, guessed from the log of a failed command. */
export interface LikelyFix {
  readonly text: string;
  /** The cause does not depend on hooks or proxies, so a start without them would fail too. */
  readonly failsAnyStart?: boolean;
  /** The format of the database address that the service's driver expects. */
  readonly address?: string;
  readonly variable?: { readonly name: string; readonly value: string };
}

/** What the service tried to use outside its sandbox. */
export interface Blocked {
  readonly kind: string;
  /** An address, a path, or a program. */
  readonly subject: string;
  /** Where the project mentions `subject`, such as `.env:3`. */
  readonly places: readonly string[];
  readonly text: string;
  /** The variable of `start.env` that moves a blocked file into a folder of the run. */
  readonly variable?: { readonly name: string; readonly value: string };
}

/** Builds an error message from a guess about the cause, so that a caller who knows more can replace the guess. */
export type Wording = (guess: string) => string;

type FailureFacts = Partial<Omit<Failure, keyof Error | "code" | "headline" | "wording">>;

/**
 * Callers must branch on a failure's fields, never on its message. Every optional field except `service` defaults to
 * the value in `cause`.
 */
export class Failure extends Error {
  readonly code: FailureCode;
  readonly service: ServiceTrouble | undefined;
  /** The failed command from the target file's `start` section, such as `install`. */
  readonly step: string | undefined;
  /** The name in `start.beside` of the process that has failed. */
  readonly worker: string | undefined;
  /** The exit code of the command or replica, or null if a signal ended it. */
  readonly exitCode: number | null | undefined;
  /** The last lines that the service, a command, or a test wrote. */
  readonly log: string | undefined;
  readonly fix: LikelyFix | undefined;
  readonly refusal: Refusal | undefined;
  /** True if the failure happened in a login or a `setup` step. */
  readonly isOfSetup: boolean;
  /** The part of the message that guesses at the cause of a refusal, with the punctuation before it. */
  readonly guess: string | undefined;
  /** The lines of the message that tell the user what to do next. */
  readonly ways: readonly string[];
  readonly blocks: readonly Blocked[];

  readonly #wording: Wording;

  /** Pass a `Wording` as `message` to keep the guess replaceable. A string message has no `guess`. */
  constructor(code: FailureCode, message: string | Wording, options?: ErrorOptions & FailureFacts) {
    const facts: FailureFacts = options?.cause instanceof Failure ? { ...options.cause, ...options } : { ...options };
    const wording = typeof message === "string" ? () => message : message;
    super(withUserPaths(wording(facts.guess ?? "")), options);
    this.#wording = wording;
    this.name = "Failure";
    this.code = code;
    this.service = options?.service;
    this.step = facts.step;
    this.worker = facts.worker;
    this.exitCode = facts.exitCode;
    this.log = facts.log && withUserPaths(facts.log);
    this.fix = facts.fix;
    this.refusal = facts.refusal;
    this.isOfSetup = facts.isOfSetup ?? false;
    this.guess = typeof message === "string" ? undefined : facts.guess;
    this.ways = facts.ways ?? [];
    this.blocks = facts.blocks ?? [];
  }

  get wording(): Wording {
    return (guess) => withUserPaths(this.#wording(guess));
  }

  /** The first line of the message. */
  get headline(): string {
    return this.message.split("\n")[0] ?? "";
  }
}

/** Returns the failure with a different guess in its message. By default, the guess is removed. */
export function withGuess(cause: Failure, guess = ""): Failure {
  if (!cause.guess) return cause;
  return new Failure(cause.code, cause.wording, { cause, service: cause.service, guess });
}

/** Narrows a caught error to a `Failure`, and rethrows any other error. */
export function asFailure(error: unknown): Failure {
  if (error instanceof Failure) return error;
  throw error;
}

export function gotServerError({ refusal }: Failure): boolean {
  return refusal !== undefined && refusal.status >= 500;
}

export function isUnauthorized({ refusal }: Failure): boolean {
  return refusal?.status === 401 || refusal?.status === 403;
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join("; ");
  return error instanceof Error ? error.message : String(error);
}
