/** The message and the exit code of a command that ended without a verdict. */

import { bugText } from "../../core/bug.ts";
import { escapedLines } from "../../core/escaped.ts";
import { exitCodes } from "../../core/exit.ts";
import { Failure, type FailureCode } from "../../core/fail.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";

const BY_FAILURE: Record<FailureCode, number> = {
  usage: exitCodes.usage,
  "not-ready": exitCodes.usage,
  unavailable: exitCodes.inconclusive,
  "target-lost": exitCodes.usage,
};

/** Prints the error. Only a bug in Idemproof gets a stack trace, since the user cannot correct it. */
export function reportFailure(error: unknown): number {
  console.error(`idemproof: ${errorText(error)}`);
  return exitCodeOfError(error);
}

export function exitCodeOfError(error: unknown): number {
  if (error instanceof Failure) return BY_FAILURE[error.code];
  return isAbort(error) ? exitCodes.interrupted : exitCodes.harness;
}

function textOf(error: unknown): string {
  if (error instanceof Failure) return `${error.code === "unavailable" ? "skipped: " : ""}${error.message}`;
  return isAbort(error) ? "interrupted" : bugText(error);
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === "AbortError";
}

/** Redacts secrets and escapes control characters, because a message may quote a response or a log. */
export function errorText(error: unknown): string {
  return escapedLines(withoutEnvironment(textOf(error)));
}
