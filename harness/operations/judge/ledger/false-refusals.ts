/** Finds valid requests that wrongly got a final refusal. */
import type { History } from "../../../model/run/history.ts";
import { type Entry, ledgerOf } from "./ledger.ts";
import type { Refusal } from "./told.ts";

export interface FalseRefusal extends Refusal {
  readonly entry: Entry;
  readonly harm: "wrong-answer" | "fails-for-good";
  /** How much of the operation took effect. `unknown` means that the target file has no source for effects. */
  readonly extent: "acknowledged" | "whole" | "part" | "nothing" | "unknown";
}

export function falseRefusals(history: History): readonly FalseRefusal[] {
  return ledgerOf(history).flatMap((entry) => {
    const harm = refusalHarmOf(entry);
    return entry.refusal === null || harm === undefined
      ? []
      : { ...entry.refusal, entry, harm, extent: extentOf(entry) };
  });
}

export function refusalHarmOf({ harms }: Entry): FalseRefusal["harm"] | undefined {
  return harms.find((harm) => harm === "wrong-answer" || harm === "fails-for-good");
}

function extentOf({ told, harms, tallies }: Entry): FalseRefusal["extent"] {
  if (told === "success-and-refusal") return "acknowledged";
  if (harms.includes("wrong-answer")) return "whole";
  const proofs = tallies.filter(({ isProof }) => isProof);
  if (proofs.some(({ least }) => least > 0)) return "part";
  return proofs.some(({ most }) => most === 0) ? "nothing" : "unknown";
}
