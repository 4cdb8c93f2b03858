/** The message and the exit code of a command that ended without a verdict. */

import { bugText } from "../../core/bug.ts";
import { escapedLines } from "../../core/escaped.ts";
import { Failure, type FailureCode } from "../../core/fail.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { exitCodes } from "../exit.ts";

const BY_FAILURE: Record<FailureCode, number> = {
  usage: exitCodes.usage,
  "not-ready": exitCodes.usage,
  unavailable: exitCodes.inconclusive,
  "target-lost": exitCodes.usage,
};

/** Prints the error. Only a bug in Idemproof comes with a stack, since the user cannot correct it. */
export function reportFailure(error: unknown): number {
  if (error instanceof Failure) {
    const prefix = error.code === "unavailable" ? "skipped: " : "";
    console.error(`idemproof: ${prefix}${safe(error.message)}`);
    return BY_FAILURE[error.code];
  }
  if (error instanceof Error && error.name === "AbortError") {
    console.error("idemproof: interrupted");
    return exitCodes.interrupted;
  }
  console.error(`idemproof: ${safe(bugText(error))}`);
  return exitCodes.harness;
}

/** A message may quote a response or a log. */
function safe(text: string): string {
  return escapedLines(withoutEnvironment(text));
}
