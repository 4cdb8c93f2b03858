/** Exit codes, and the message for a command that ended without a verdict. */
import { Failure, type FailureCode, messageOf } from "../core/fail.ts";
import type { Result } from "../model/run/invariant.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";

export const exitCodes = {
  pass: 0,
  violated: 1,
  usage: 2,
  inconclusive: 3,
  /** No invariant was violated, but a threshold was missed. */
  missed: 4,
  harness: 5,
  interrupted: 130,
} as const;

/** `missed` is the result of a bench that missed a threshold. */
const BY_RESULT: Record<Result | "missed", number> = {
  pass: exitCodes.pass,
  fail: exitCodes.violated,
  inconclusive: exitCodes.inconclusive,
  skip: exitCodes.inconclusive,
  missed: exitCodes.missed,
};

const BY_FAILURE: Record<FailureCode, number> = {
  usage: exitCodes.usage,
  "not-ready": exitCodes.usage,
  unavailable: exitCodes.inconclusive,
  "target-lost": exitCodes.usage,
};

export function exitCodeOf(result: keyof typeof BY_RESULT): number {
  return BY_RESULT[result];
}

const WORST_FIRST: readonly number[] = [exitCodes.interrupted, exitCodes.violated, exitCodes.inconclusive];

/** The exit code of two runs together. */
export function worse(one: number, other: number): number {
  return WORST_FIRST.find((code) => code === one || code === other) ?? one;
}

/** Prints the error. Only a bug of the harness comes with a stack, since the user cannot correct it. */
export function reportFailure(error: unknown): number {
  if (error instanceof Failure) {
    const prefix = error.code === "unavailable" ? "skipped: " : "";
    console.error(`idemproof: ${prefix}${withoutEnvironment(error.message)}`);
    return BY_FAILURE[error.code];
  }
  if (error instanceof Error && error.name === "AbortError") {
    console.error("idemproof: interrupted");
    return exitCodes.interrupted;
  }
  console.error(`idemproof: this is a bug of idemproof, please report it: ${withoutEnvironment(messageOf(error))}`);
  if (error instanceof Error && error.stack) console.error(withoutEnvironment(error.stack));
  return exitCodes.harness;
}
