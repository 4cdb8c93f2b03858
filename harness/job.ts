/** A job is the work that goes on after an answer such as 202. `pending` in a target file says how to follow it. */
import { z } from "zod";
import { pointer, text } from "./schema-text.ts";

const states = z
  .array(
    z.union([z.string(), z.number(), z.boolean()]).transform(String).meta({ title: "text, a number or a boolean" }),
  )
  .meta({ title: "a list of states such as [done, failed]" });

export const pending = z.strictObject({
  status: z
    .int()
    .min(200)
    .max(399)
    .meta({ title: "a status from 200 to 399" })
    .default(202)
    .describe("The status that accepts the operation before it is done. It counts as one of `success`"),
  follow: text(/^(header:[\w-]+|body:.+|\/.+)$/, "header:location, or body: and a JSON pointer such as body:/url")
    .default("header:location")
    .describe(
      "Where that answer has the URL of its job: `header:location`, or a place in the body such as `body:/url`. The harness asks only the target itself, whichever host the URL names",
    ),
  path: text(/^\/[!-~]*\$\{job\}[!-~]*$/, "a path with ${job}, such as /jobs/${job}")
    .optional()
    .describe("If `follow` finds an id instead of a URL: the path of the job, such as `/jobs/${job}`"),
  final: z
    .strictObject({
      pointer: pointer.describe("Where the job shows its state"),
      values: states.min(1).describe("The states in which the job has ended"),
      failed: states
        .optional()
        .describe(
          "Those of `values` in which the operation has no effect. Default: usual words such as `failed`, `rejected`, and `canceled`",
        ),
    })
    .describe("How the answer to a GET of the job shows that it has ended"),
  withinMs: z.int().min(100).max(600_000).default(30_000).describe("How long a job may take, in milliseconds"),
});
