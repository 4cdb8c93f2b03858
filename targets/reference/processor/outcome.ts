/** Reads the processor's decision about a charge from its response. */
import type { Outcome } from "../idempotency/record.ts";
import type { Answered } from "./exchange.ts";

/** Returns null for anything that is not clearly a charge with a decision. */
export function outcomeOf({ body }: Answered): Outcome | null {
  const { id, status } = body ?? {};
  if (typeof id !== "string" || id === "") return null;
  return status === "succeeded" || status === "declined" ? { charge: id, status } : null;
}
