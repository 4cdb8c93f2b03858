/** A generated sequence as data. Histories and reports store it, so a replay needs neither the seed nor the generator. */
import { z } from "zod";
import { STATEMENT_FAULTS } from "./statement-fault.ts";

/** How a request differs from the plain request with its key. */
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
  /** `die`: only the request stops, and cleans nothing up. `stall` outlasts the lease, and `slow` does not. */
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
  /** After its final response each client sends once more. That shows a wrong replay, but can repair a lost effect. */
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
  /** `confirm`: a sequence that has failed runs again. `replay`: the batch is not part of a search. */
  readonly purpose: "search" | "shrink" | "confirm" | "replay";
  readonly sequences: readonly Sequence[];
  /** Steps that the search cannot generate for this target, in words. Only its first batch has them. */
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

/** Would this step affect other sequences? */
export function isShared(one: SequenceStep): boolean {
  return SHARED.includes(faultOf(one)?.kind ?? one.do);
}

/** `index`: the place of the sequence in its batch. */
export function operationName(index: number, { key, variant }: Omit<SequenceRequest, "replica">): string {
  return `sequence-${index + 1}-${key}${variant === "plain" ? "" : `-${variant}`}`;
}

/** The reverse of `operationName`. Null for the operations of a recovery check. */
export function sequenceIndexOf(operation: string): number | null {
  const number = /\/sequence-(\d+)-/.exec(operation)?.[1];
  return number === undefined ? null : Number(number) - 1;
}
