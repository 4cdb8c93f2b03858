/** Defines and formats the report fields that only the `fuzz` command produces. */
import { z } from "zod";
import { counted } from "../core/counted.ts";
import { sequenceSchema } from "../model/run/sequence.ts";

export const reportedSequence = z.strictObject({
  /** A description of each step. The last one describes the retries that end every sequence. */
  steps: z.array(z.string()),
  /** What `again` runs: this sequence, and any that ran beside it. */
  batch: z.array(sequenceSchema).min(1),
  /** How often the sequence was repeated alone, and how often it failed again. Absent in a replay. */
  again: z.strictObject({ times: z.int(), failed: z.int() }).optional(),
});

export const reportedSearch = z.strictObject({
  /** The number of generated sequences, excluding those that ran during shrinking. */
  sequences: z.int(),
  steps: z.int(),
  /** The number of faults that fired at a specific phase of a request, plus replica restarts. */
  faults: z.int(),
  leftOut: z.array(z.string()),
});

export type ReportedSequence = z.output<typeof reportedSequence>;
export type ReportedSearch = z.output<typeof reportedSearch>;

export function sequenceLines(sequence: ReportedSequence | undefined): readonly (readonly [string, string])[] {
  if (sequence === undefined) return [];
  const { steps, again, batch } = sequence;
  const lines = steps.map((text, index): [string, string] => [`step ${index + 1}`, text]);
  if (batch.length > 1) lines.push(["beside", `${counted(batch.length - 1, "other sequence")}, with other keys`]);
  if (again?.times) lines.push(["repeated", `failed again in ${again.failed} of ${again.times}`]);
  if (again?.times === 0) lines.push(["repeated", "not confirmed by a repeat"]);
  return lines;
}

export function searchRemarks({ fuzz }: { readonly fuzz?: ReportedSearch | undefined }) {
  if (fuzz === undefined) return [];
  const { sequences, steps, faults, leftOut } = fuzz;
  const text = `${counted(sequences, "generated sequence")} with ${counted(steps, "step")}; ${counted(faults, "fault")} fired at a phase or a replica`;
  const partial = { kind: "partial", text: `the sequences have no ${leftOut.join(", and no ")}` } as const;
  return [{ kind: "coverage", text } as const, ...(leftOut.length > 0 ? [partial] : [])];
}
