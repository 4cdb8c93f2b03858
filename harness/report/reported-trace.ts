/** The step-by-step trace of a failure in a report. Its texts are final, and each format only lays them out. */
import { z } from "zod";

export const reportedSource = z
  .array(
    z.strictObject({
      file: z.string(),
      line: z.int(),
      isHandler: z.literal(true).optional().describe("The line declares the handler of the route"),
      subclass: z.string().optional().describe("The line declares this class, which has inherited the code that ran"),
    }),
  )
  .describe("The line of code that sent the step, and then its callers. Paths start at the root of the repository");

const row = z.strictObject({
  /** The type of step. `missing` is a step that a fault-free request has, but that did not happen here. */
  kind: z.enum(["request", "response", "statement", "call", "fault", "missing"]),
  /**
   * Who executed the step: a request such as `A2`, several possible requests, or a process. Empty for a fault, or if
   * unknown.
   */
  by: z.string(),
  /** For a step of a background job: the operation whose values it uses, such as `B`. */
  about: z.string().optional(),
  /** The time since the first request. Absent if unknown. */
  atMs: z.number().optional(),
  text: z.string(),
  result: z.string().optional(),
  source: reportedSource.optional(),
  /** Why this step is wrong. */
  mark: z.string().optional(),
  /** Further facts, such as how a call differs from an earlier one. */
  notes: z.array(z.string()).optional(),
  /** The statement has the idempotency key, or uses a table that has it. */
  isOfKey: z.literal(true).optional(),
  /** A minor step, which is collapsed in a long trace. */
  isFolded: z.literal(true).optional(),
});

export const reportedTrace = z.strictObject({
  /** The short name of each attempt and marker, by its id. Requests of one operation share a letter: A1, A2. */
  labels: z.record(z.string(), z.string()),
  /** The steps in order of time. Texts refer to a row by its position in this list, from 1. */
  rows: z.array(row),
  /** What the trace leaves out. */
  omissions: z.array(z.string()),
  /** The requests as curl commands. Absent if the service was stopped at the end of the run. */
  curl: z.array(z.string()).optional(),
  /** What the processes logged during the trace. `file` is relative to the run's folder. */
  logs: z.array(
    z.strictObject({ process: z.string(), lines: z.array(z.string()), omitted: z.int(), file: z.string() }),
  ),
});

export type ReportedTrace = z.output<typeof reportedTrace>;
export type TraceRow = z.output<typeof row>;
