/**
 * The result for each harm and for the contract's promises. Reporters display these results and compute none
 * themselves.
 */
import { z } from "zod";
import type { Harm } from "../model/target/harm.ts";

const resultSchema = z.strictObject({
  /**
   * - `broken`: the harm was found and fails the run.
   * - `advice`: it was found, but the contract makes the check a recommendation.
   * - `limit`: it was found, and the API's publisher documents it.
   * - `held`: the run checked for it and found none.
   * - `partial`: like `held`, but the check was incomplete.
   * - `inconclusive`: the evidence is insufficient.
   * - `unchecked`: the run could not detect it.
   */
  state: z.enum(["broken", "advice", "limit", "held", "partial", "inconclusive", "unchecked"]),
  /** The scenarios in which the harm was found. */
  scenarios: z.array(z.string()),
  /** The names of the open questions about this harm, as in `weakEvidence` and its `joins`. */
  questions: z.array(z.string()),
  /** Explains the states `partial`, `inconclusive`, and `unchecked`. */
  reason: z.string().optional(),
  /** Set with `unchecked` if the run found no harm, but would also have missed a planted defect. */
  isUnproved: z.literal(true).optional(),
});

export const summarySchema = z.strictObject({
  twice: resultSchema,
  lost: resultSchema,
  "wrong-answer": resultSchema,
  stuck: resultSchema,
  "fails-for-good": resultSchema,
  /** The result for contract violations that cause no harm. */
  promises: resultSchema,
} satisfies Record<Harm | "promises", z.ZodType>);

export type Summary = z.output<typeof summarySchema>;
export type SummaryResult = z.output<typeof resultSchema>;
