/**
 * The records ("notes") that the line hook writes, one per line. They contain values, so they never reach the history
 * unchanged.
 */
import { z } from "zod";
import { parseJson } from "../../core/json.ts";
import type { StepSource } from "../../model/run/trace.ts";

const origin = {
  /** The process that wrote the record, such as `replica 0`. See `senderName`. */
  sender: z.string(),
  pid: z.int(),
  /** The time of the record in microseconds, on the machine's monotonic clock. */
  at: z.number(),
};
const frame = z.object({
  file: z.string(),
  line: z.int(),
  subclass: z.string().optional(),
  /** The class name of the object on which the frame's method was called (its `this`). */
  receiver: z.string().optional(),
});
const sent = { ...origin, frames: z.array(frame) };

const lineNote = z.discriminatedUnion("kind", [
  // `text` is the SQL of a statement, or the method and URL of an HTTP call.
  z.object({ ...sent, kind: z.enum(["postgres", "mysql", "call"]), text: z.string() }),
  z.object({ ...sent, kind: z.literal("redis"), text: z.array(z.string()).min(1) }),
  z.object({
    ...sent,
    kind: z.literal("sqlite"),
    text: z.string(),
    values: z.string(),
    connection: z.number(),
    endedAt: z.number(),
    rows: z.int().optional(),
    error: z.string().optional(),
    /** Whether a transaction is open afterwards. Absent if the driver does not report it. */
    staysOpen: z.boolean().optional(),
  }),
  // Adds to the row count of the earlier SQLite record with the same `pid` and `at`.
  z.object({ ...origin, kind: z.literal("rows"), rows: z.int() }),
]);

export type LineNote = z.output<typeof lineNote>;

export function notesIn(lines: readonly string[]): readonly LineNote[] {
  // Skip a line that is not JSON. It may be incomplete because the process was killed.
  return lines.flatMap((line) => lineNote.safeParse(parseJson(line)).data ?? []);
}

/** Empty for a process that is unknown or is neither a replica nor a worker. */
export function senderName({ replica, worker }: StepSource = {}): string {
  return worker === undefined ? (replica === undefined ? "" : `replica ${replica}`) : `worker ${worker}`;
}

export function senderOf(name: string): StepSource {
  const [, replica, worker] = /^replica (\d+)$|^worker (.+)$/.exec(name) ?? [];
  return replica === undefined ? (worker === undefined ? {} : { worker }) : { replica: Number(replica) };
}
