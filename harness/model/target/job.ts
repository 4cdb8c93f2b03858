/**
 * A job is background work that continues after a response such as 202. `pending` in a target file says how to poll it.
 */

import { z } from "zod";
import { fieldText } from "../../core/field.ts";
import { field, text } from "./schema-text.ts";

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
    .describe("The status of a response whose job is still running. It counts as a success"),
  follow: text(/^(header:[\w-]+|body:.+|\/.+)$/, "header:location, or a body field such as body:/url")
    .default("header:location")
    .describe(
      "Where the 202 response has its job's URL: `header:location`, or a field such as `body:/url`. Idemproof ignores the URL's host, and polls the service",
    ),
  path: text(/^\/[!-~]*\$\{job\}[!-~]*$/, "a path with ${job}, such as /jobs/${job}")
    .optional()
    .describe("If `follow` finds an id instead of a URL: the path of the job, such as `/jobs/${job}`"),
  final: z
    .strictObject({
      pointer: field.describe("The field with the job's state, such as `/status`"),
      values: states.min(1).describe("The states in which the job has ended"),
      failed: states
        .optional()
        .describe(
          "The final states in which the job had no effect. Default: words such as `failed`, `rejected`, and `canceled`",
        ),
    })
    .describe("How a GET of the job shows that it has ended"),
  withinMs: z.int().min(100).max(600_000).default(30_000).describe("How long a job may take"),
});

export type Pending = z.output<typeof pending>;

/** The state of a job at the last poll. */
export interface JobSight {
  /**
   * `open`: the job did not end in time. `gone`: the target does not know the job. `unknown`: no response showed its
   * state.
   */
  readonly ending: "done" | "failed" | "open" | "gone" | "unknown";
  /** The response as reports show it: `200 {"state":"queued"}`. */
  readonly got: string;
}

export interface Job extends JobSight {
  /** The path and query at which the job is polled. Null if no response gave one. */
  readonly path: string | null;
  /** The attempts whose responses referred to this job. */
  readonly attempts: readonly string[];
  /** The time of the last poll, in microseconds. Absent if not recorded, as in load tests. */
  readonly askedUntil?: number;
}

const USUAL_FAILURES =
  /^(fail(ed|ure)?|error(ed)?|rejected|refused|declined|denied|cancell?ed|aborted|expired|timed?[ _-]?out)$/i;

/** The final states in which the operation has no effect. */
export function failedStates({ values, failed }: Pending["final"]): readonly string[] {
  return failed ?? values.filter((state) => USUAL_FAILURES.test(state));
}

/** Reads the state of a job from a response body. */
export function endingIn({ final }: Pending, body: string): JobSight["ending"] {
  const state = fieldText(body, final.pointer);
  if (state === null) return "unknown";
  if (!final.values.includes(state)) return "open";
  return failedStates(final).includes(state) ? "failed" : "done";
}

export function hasEnded({ ending }: Pick<JobSight, "ending">): boolean {
  return ending === "done" || ending === "failed";
}

/** Returns the response header or body field that holds the job's URL or id. */
export function linkPlace({ follow }: Pending): { readonly header: string } | { readonly field: string } {
  const [, header] = /^header:(.*)/.exec(follow) ?? [];
  return header === undefined ? { field: follow.replace(/^body:/, "") } : { header: header.toLowerCase() };
}
