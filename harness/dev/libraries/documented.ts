/** Decides whether a library documents a symptom. Its target file records this in `limits` or in the contract. */
import type { Target } from "../../model/target/target.ts";
import type { Situation, Symptom } from "./vocabulary.ts";

const WHEN: Partial<Record<Situation, string>> = {
  "at-once": "concurrent",
  error: "after-failure",
  crash: "after-crash",
  "lost-keys": "after-eviction",
};

export function isDocumented({ file, contract }: Target, situation: Situation, symptom: Symptom): boolean {
  if (symptom === "leak") return contract.scope.caller.includes("shared");
  if (symptom === "keeps failing") return contract.stored.failedBeforeEffect.includes("stored");
  return (file.limits ?? []).some(({ harm, when }) => harm === symptom && when === WHEN[situation]);
}
