/**
 * Tells the processor what to do with the next calls for one marker. The environment sends it directly, so that no
 * request of the target, and no fingerprint, depends on it.
 */
import { z } from "zod";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";

const behaviourSchema: z.ZodType<ProcessorBehaviour> = z.union([
  z.strictObject({
    do: z.enum(["decline", "fail-before", "fail-after", "stall-before", "stall-after"]),
  }),
  z.strictObject({ do: z.literal("late"), ms: z.int().min(1).max(60_000) }),
]);

export const instructionSchema = z.strictObject({
  reference: z.string(),
  /** For the next calls, in order. Later calls are treated as usual. An empty list cancels the rest. */
  behaviours: z.array(behaviourSchema).max(100),
});

export type Instruction = z.output<typeof instructionSchema>;

/** How many calls were treated by the instruction that this one replaces. */
export interface CarriedOut {
  readonly carriedOut: number;
}
