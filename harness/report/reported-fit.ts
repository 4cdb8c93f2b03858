/** For `run --url` without `--contract`: harm apart from promises, and the published contract that fits best. */
import { z } from "zod";
import { HARM_IDS } from "../model/target/harm.ts";

/** A promise that the service does not keep, without harm. */
const difference = z.strictObject({
  check: z.string(),
  /** False: the contract only recommends it. */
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
  /** The checks that hold, of those that need a promise. */
  kept: z.array(z.string()),
  differences: z.array(difference),
  /** Harm that this run found, and that would not fail a run under this contract. */
  overlooked: z.array(z.enum(HARM_IDS)),
});

export const fitSchema = z.strictObject({
  harms: z.array(z.enum(HARM_IDS)),
  /** Violations that need no promise and are no harm, such as a server error. */
  anyway: z.array(difference),
  /** Under the default contract, which decides the exit code. */
  assumed: standing,
  /** Null: no published contract fits. */
  best: standing.nullable(),
  ietf: standing,
  neutral: standing,
});

export type ReportedFit = z.output<typeof fitSchema>;
export type ReportedStanding = z.output<typeof standing>;
export type ReportedDifference = z.output<typeof difference>;
