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

/** The response that a request got in place of a success. */
export interface Refusal {
  /** 0: there was none. */
  readonly status: number;
  /** The response in one short line. */
  readonly shown: string;
  /** `first`: the first try of `init`. `repeat`: it had worked before. `setup`: a login or a step of a `setup`. */
  readonly of?: "first" | "repeat" | "setup";
  /** The operation whose plain request got it at the beginning of a run. */
  readonly endpoint?: string | undefined;
}

/** What the log of a failed command suggests. */
export interface LikelyFix {
  readonly text: string;
  /** The form in which the driver takes the address of its database. */
  readonly address?: string;
  readonly variable?: { readonly name: string; readonly value: string };
}

/** What the service tried to use outside its sandbox. */
export interface Blocked {
  readonly kind: string;
  /** An address, a path, or a program. */
  readonly subject: string;
  /** Where the project names it, such as `.env:3`. */
  readonly places: readonly string[];
  readonly text: string;
}

/** Writes a message around the guess at its cause, so that code which knows more can give another guess. */
export type Wording = (guess: string) => string;

type FailureFacts = Partial<Omit<Failure, keyof Error | "code" | "headline" | "wording">>;

/** Code decides by its fields, and never by its message. Each but `service` defaults to that of its cause. */
export class Failure extends Error {
  readonly code: FailureCode;
  readonly service: ServiceTrouble | undefined;
  /** The command of `start` that has failed, such as `install`. */
  readonly step: string | undefined;
  /** The name in `start.beside` of the process that has failed. */
  readonly worker: string | undefined;
  /** That of the command or replica. Null: a signal ended it. */
  readonly exitCode: number | null | undefined;
  /** The last lines that the service, a command, or a test wrote. */
  readonly log: string | undefined;
  readonly fix: LikelyFix | undefined;
  readonly refusal: Refusal | undefined;
  /** A login or a `setup` has failed. */
  readonly isOfSetup: boolean;
  /** The part of the message that guesses at the cause of a refusal, with the punctuation before it. */
  readonly guess: string | undefined;
  /** The lines of the message that say how to go on. */
  readonly ways: readonly string[];
  readonly blocks: readonly Blocked[];

  readonly #wording: Wording;

  /** Only a `Wording` keeps the guess of its cause replaceable. */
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

/** Replaces the guess in its message. By default, none is left. */
export function withGuess(cause: Failure, guess = ""): Failure {
  if (!cause.guess) return cause;
  return new Failure(cause.code, cause.wording, { cause, service: cause.service, guess });
}

/** For a `catch`. Throws any other error again. */
export function asFailure(error: unknown): Failure {
  if (error instanceof Failure) return error;
  throw error;
}

/** For the `catch` of a try after which the next one can follow. Throws a bug, and the loss of the service, again. */
export function asFailedTry(error: unknown): Failure {
  const failure = asFailure(error);
  if (failure.code === "target-lost") throw failure;
  return failure;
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
