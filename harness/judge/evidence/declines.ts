import type { History } from "../../model/run/history.ts";
import type { Contract } from "../../model/target/contract.ts";
import { callsOf } from "./calls-of.ts";

/** Is a decline final by the contract? Otherwise a retry may call the processor again. */
export function keepsDeclines({ stored: { declined } }: Contract): boolean {
  return declined !== "undocumented" && !declined.includes("released");
}

/** Did the processor or a dependency ever decline the operation? That can explain a refusal. */
export function wasDeclined(history: History, reference: string): boolean {
  return callsOf(history, reference).some(({ result }) => result === "declined");
}
