/** The script that reproduces a failure without Idemproof, as a report holds it. */
import { z } from "zod";

export const reportedScript = z.union([
  z.strictObject({
    text: z.string().describe("The source of the script. The report's folder has it as a file"),
    secrets: z.array(z.string()).describe("The environment variables that it needs"),
    urls: z.int().describe("How many replicas it needs"),
    flags: z.array(z.string()).optional().describe("The flags with which it sends what the run sent"),
  }),
  z.strictObject({ whyNot: z.string().describe("Why the failure has no script") }),
]);

export type ReportedScript = z.output<typeof reportedScript>;

export const NEEDS_FAULT = { whyNot: "this failure needs an injected fault" };
export const NEEDS_DELAY = { whyNot: "this failure needs an injected delay" };

/** The first line of every generated script. A run deletes only files that start with it. */
export const SCRIPT_MARK = "// Reproduces a failure that Idemproof found.";

export function scriptNameOf(violationId: string): string {
  return `reproduce-${violationId.replace("ends-as-clean-sequence.", "").replace(/\W+/g, "-")}.mjs`;
}
