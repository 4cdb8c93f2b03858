/** Upgrades a load.json of format 1, which the releases up to 0.12.0 wrote. */
import { z } from "zod";
import { LOAD_FORMAT, type LoadReport, loadSchema } from "./load-report.ts";

/** Parses the JSON of a load.json of format 1, and returns it in today's format. */
export const format1Load = loadSchema
  .partial({ limitedBy: true })
  .extend({ format: z.literal(1) })
  .transform(
    ({ limitedBy, ...stored }): LoadReport => ({
      ...stored,
      format: LOAD_FORMAT,
      limitedBy: limitedBy === undefined ? limitIn(stored.reasons) : limitedBy,
    }),
  );

/** The first releases named the limit only in a sentence. */
function limitIn(reasons: readonly string[]): LoadReport["limitedBy"] {
  if (reasons.some((reason) => reason.startsWith("the generator "))) return "generator";
  return reasons.some((reason) => /^shards? \d[^:]* (missing|without a load\.json)/.test(reason))
    ? "missing-shard"
    : null;
}
