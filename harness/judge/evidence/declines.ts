import type { History } from "../../model/run/history.ts";
import type { Contract } from "../../model/target/contract.ts";

/** Is a declined operation over for good, by the contract? Else a retry may call the processor again. */
export function keepsDeclines({ stored: { declined } }: Contract): boolean {
  return declined !== "undocumented" && !declined.includes("released");
}

/** Did the processor or a dependency decline it at some time? Then a refusal may tell of that. */
export function wasDeclined({ downstream }: History, reference: string): boolean {
  const { calls = [], outbound = [] } = (downstream.known && downstream.value.get(reference)) || {};
  return [...calls, ...outbound].some(({ result }) => result === "declined");
}
