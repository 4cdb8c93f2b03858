/**
 * For a run without a contract: separates harm from broken promises, and names the published contract that fits
 * best.
 */
import { z } from "zod";
import { HARM_IDS } from "../model/target/harm.ts";

/** A contract violation that does not harm clients. */
const difference = z.strictObject({
  check: z.string(),
  /** False if the contract only recommends this behaviour. */
  failsRun: z.boolean(),
  expected: z.string(),
  actual: z.string(),
});

const standing = z.strictObject({
  /** The value for `--contract`. */
  contract: z.string(),
  title: z.string(),
  /** The verdict of the same responses under this contract. */
  verdict: z.enum(["pass", "fail", "inconclusive", "skip"]),
  /** The checks that pass and that depend on a promise of the contract. */
  kept: z.array(z.string()),
  differences: z.array(difference),
  /** Harm that this run found, and that would not fail a run under this contract. */
  overlooked: z.array(z.enum(HARM_IDS)),
});

export const fitSchema = z.strictObject({
  harms: z.array(z.enum(HARM_IDS)),
  /** The harmless violations that occur under any contract, such as a server error. */
  anyway: z.array(difference),
  /** The result under the default contract, which decides the exit code. */
  assumed: standing,
  /** The result under the published contract that fits best, or null if none fits. */
  best: standing.nullable(),
  ietf: standing,
  neutral: standing,
});

export type ReportedFit = z.output<typeof fitSchema>;
export type ReportedStanding = z.output<typeof standing>;
export type ReportedDifference = z.output<typeof difference>;
