/** The self-check: the defects that a run planted into its own history, and how the judge reacted to each. */
import { z } from "zod";
import { CONTROL_RESULTS } from "../model/run/proof.ts";

export const proofSchema = z.array(
  z.strictObject({
    operation: z.string().describe("The operation, delivery, or group"),
    name: z.string().describe("The table, column, query, or route"),
    amount: z.string().optional().describe("What one operation writes there, such as `1 row`"),
    second: z.enum(CONTROL_RESULTS).describe("What a second write would do to the run"),
    missing: z.enum(CONTROL_RESULTS).describe("What a missing write would do to the run"),
    excuse: z.string().optional().describe("For `excused`: why the write may be repeated or missing"),
  }),
);

export type ProofRow = z.output<typeof proofSchema>[number];
