/** The result for each harm, and for the promises. Every view of a run shows this result, and computes none itself. */
import { z } from "zod";
import type { Harm } from "../model/target/harm.ts";

const resultSchema = z.strictObject({
  /**
   * - `broken`: it was found, and fails the run. `advice`: the contract lowers it to a recommendation.
   * - `limit`: it was found, and the publisher documents it.
   * - `held`: the run looked for it and found none. `partial`: the same, for a part of what could show it.
   * - `inconclusive`: the evidence does not decide it. `unchecked`: the run could not see it.
   */
  state: z.enum(["broken", "advice", "limit", "held", "partial", "inconclusive", "unchecked"]),
  /** The scenarios that show it. */
  scenarios: z.array(z.string()),
  /** The names of the open questions about it, as in `weakEvidence` and its `joins`. */
  questions: z.array(z.string()),
  /** For `partial`, `inconclusive`, and `unchecked`. */
  reason: z.string().optional(),
  /** For `unchecked`: the run found none, but a planted defect would not have failed it either. */
  isUnproved: z.literal(true).optional(),
});

export const summarySchema = z.strictObject({
  twice: resultSchema,
  lost: resultSchema,
  "wrong-answer": resultSchema,
  stuck: resultSchema,
  "fails-for-good": resultSchema,
  /** Violations that name no harm. */
  promises: resultSchema,
} satisfies Record<Harm | "promises", z.ZodType>);

export type Summary = z.output<typeof summarySchema>;
export type SummaryResult = z.output<typeof resultSchema>;
