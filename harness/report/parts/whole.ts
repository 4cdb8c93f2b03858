/** The result of a target file with several parts. Each part has its own history and its own report.json. */
import { z } from "zod";

export const PART_NAMES = ["operations", "deliveries", "related", "journeys"] as const;

export type PartName = (typeof PART_NAMES)[number];

const RESULTS = ["pass", "fail", "inconclusive", "skip"] as const;

export const wholeSchema = z.strictObject({
  result: z.enum(RESULTS).describe("The result of all parts together. It decides the exit code"),
  parts: z.array(
    z.strictObject({
      name: z.enum(PART_NAMES),
      folder: z
        .enum(["", ...PART_NAMES])
        .describe("The folder of its files, beside this report. Empty for the first part"),
      result: z.enum([...RESULTS, "untested"]),
    }),
  ),
});

export type Whole = z.output<typeof wholeSchema>;
export type PartFolder = Whole["parts"][number]["folder"];
