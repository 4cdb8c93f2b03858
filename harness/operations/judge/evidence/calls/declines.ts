import { callsOf } from "../../../../model/run/calls-of.ts";
import type { History } from "../../../../model/run/history.ts";
import { siteOf } from "../../../../model/run/outbound.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { refusedByProvider } from "./provider-refusals.ts";

/** Whether the contract makes a declined payment final. If not, a retry may call the processor again. */
export function keepsDeclines({ stored: { declined } }: Contract): boolean {
  return declined !== "undocumented" && !declined.includes("released");
}

/**
 * Whether the processor or a dependency ever declined the operation with a 402 or another 4xx. The service may then
 * correctly refuse the request.
 */
export function wasDeclined(history: History, reference: string): boolean {
  return hasDeclinedCall(history, reference) || refusedByProvider(history).has(reference);
}

export function hasDeclinedCall(history: History, reference: string): boolean {
  return callsOf(history, reference).some(({ result }) => result === "declined");
}

/**
 * Whether a call was declined, but every declined or failed call succeeded later. The decline then excuses no missing
 * effect.
 */
export function hasOvercomeDecline(history: History, reference: string): boolean {
  if (!hasDeclinedCall(history, reference)) return false;
  const calls = callsOf(history, reference);
  return calls.every(
    (call, index) =>
      (call.result !== "declined" && call.result !== "failed") ||
      calls.slice(index).some((later) => later.result === "executed" && siteOf(later) === siteOf(call)),
  );
}
