/** A generated sequence as data. Histories and reports store it, so a replay needs neither the seed nor the generator. */
import { z } from "zod";
import { STATEMENT_FAULTS } from "./statement-fault.ts";

/** The ways in which a request can differ from the default (`plain`) request with the same key. */
export const VARIANTS = ["plain", "other-payload", "other-caller", "invalid"] as const;
export const CALL_FAULTS = [
  "fail-before",
  "fail-after",
  "stall-before",
  "stall-after",
  "decline",
  "throttle-before",
] as const;

const replica = z.int().min(0);
const ms = z.int().min(0).max(60_000);
const request = z.strictObject({ key: z.enum(["A", "B"]), variant: z.enum(VARIANTS), replica });

const fault = z.discriminatedUnion("kind", [
  /**
   * `die` stops the request without any cleanup, while its process keeps running. `stall` pauses it beyond the lease,
   * and `slow` for a shorter time.
   */
  z.strictObject({
    kind: z.enum(["fail", "die", "die-late", "slow", "stall", "disconnect", "kill"]),
    phase: z.string(),
  }),
  /** These faults need no phase, so they work on any target. */
  z.strictObject({ kind: z.enum(["abort-after", "kill-after"]), ms }),
  z.strictObject({ kind: z.enum(["handler-fails", "lose-response"]) }),
  z.strictObject({ kind: z.literal("refuse-write"), number: z.int().min(1) }),
  z.strictObject({ kind: z.literal("at-statement"), fault: z.enum(STATEMENT_FAULTS), number: z.int().min(1) }),
  z.strictObject({ kind: z.literal("call"), behaviour: z.enum(CALL_FAULTS) }),
]);

const step = z.discriminatedUnion("do", [
  z.strictObject({ do: z.literal("send"), request, fault: fault.optional() }),
  z.strictObject({ do: z.literal("send-at-once"), requests: z.array(request).min(2) }),
  z.strictObject({ do: z.literal("end-lease") }),
  z.strictObject({ do: z.enum(["kill", "restart"]), replica }),
]);

export const sequenceSchema = z.strictObject({
  endpoint: z.string(),
  /** The documented or the measured lease. */
  leaseMs: ms,
  steps: z.array(step).min(1),
  /**
   * Each client repeats its request once after the final response. This reveals a wrong replay, but can hide a lost
   * effect by repairing it.
   */
  sendsAgain: z.boolean(),
  /** A client skips its remaining requests after a success. */
  stopsAtSuccess: z.literal(true).optional(),
});

export type Sequence = z.output<typeof sequenceSchema>;
export type SequenceStep = z.output<typeof step>;
export type SequenceRequest = z.output<typeof request>;
export type SequenceFault = z.output<typeof fault>;

/** Sequences that run at the same time, each with its own keys. A batch is one scenario of the history. */
export interface Batch {
  /** Why the batch runs. `confirm` reruns a failed sequence, and `replay` runs sequences outside a search. */
  readonly purpose: "search" | "shrink" | "confirm" | "replay";
  readonly sequences: readonly Sequence[];
  /** Descriptions of the steps that the fuzzer cannot generate for this target. Set only in the first batch. */
  readonly leftOut?: readonly string[];
}

export function requestsOf(one: SequenceStep): readonly SequenceRequest[] {
  if (one.do === "send") return [one.request];
  return one.do === "send-at-once" ? one.requests : [];
}

export function faultOf(one: SequenceStep): SequenceFault | undefined {
  return one.do === "send" ? one.fault : undefined;
}

const SHARED: readonly string[] = ["kill", "restart", "kill-after", "lose-response", "refuse-write", "at-statement"];

/** Whether the step would also affect concurrent sequences, as a kill does. */
export function isShared(one: SequenceStep): boolean {
  return SHARED.includes(faultOf(one)?.kind ?? one.do);
}

/** Names the operation of a request. `index` is the position of its sequence in the batch. */
export function operationName(index: number, { key, variant }: Omit<SequenceRequest, "replica">): string {
  return `sequence-${index + 1}-${key}${variant === "plain" ? "" : `-${variant}`}`;
}

/** Extracts the sequence index from a name that `operationName` built. Null for the operations of a recovery check. */
export function sequenceIndexOf(operation: string): number | null {
  const number = /\/sequence-(\d+)-/.exec(operation)?.[1];
  return number === undefined ? null : Number(number) - 1;
}
