/** Compares a verdict with the label of its mutant. A mutant counts as harmful unless its label says why it is not. */
import type { Mutant } from "./mutant.ts";
import type { Verdict } from "./user-run.ts";

const OF_HARMFUL = {
  fail: "failed",
  ask: "asked",
  pass: "passed wrongly",
  invalid: "invalid",
  error: "no verdict",
} as const;
/** A harmless mutant must compile and pass its test, so `invalid` counts as a missing verdict here. */
const OF_HARMLESS = {
  pass: "harmless",
  ask: "asked needlessly",
  fail: "failed falsely",
  invalid: "no verdict",
  error: "no verdict",
} as const;

export type Result = (typeof OF_HARMFUL | typeof OF_HARMLESS)[Verdict];

/** `before` is the verdict without a rewrite. A rewrite that breaks a valid mutant has measured nothing. */
export function resultOf({ harmless }: Pick<Mutant, "harmless">, verdict: Verdict, before = verdict): Result {
  if (verdict === "invalid" && before !== "invalid") return "no verdict";
  return (harmless === undefined ? OF_HARMFUL : OF_HARMLESS)[verdict];
}

/**
 * Whether a result fails the command. A wrong pass of a mutant that is labelled `missed` is known, so it only counts in
 * the totals.
 */
export function isNewMistake({ missed }: Pick<Mutant, "missed">, result: Result): boolean {
  return (
    result === "failed falsely" || result === "no verdict" || (result === "passed wrongly" && missed === undefined)
  );
}

export function totalsOf(results: readonly Result[]): readonly string[] {
  const count = (...kinds: readonly Result[]): number => results.filter((one) => kinds.includes(one)).length;
  return [
    `${count("failed", "asked", "passed wrongly")} harmful: ${count("failed")} failed, ${count("asked")} asked, ${count("passed wrongly")} passed wrongly`,
    `${count("harmless", "asked needlessly", "failed falsely")} harmless: ${count("harmless")} passed, ${count("asked needlessly")} asked, ${count("failed falsely")} failed falsely`,
    `${count("invalid")} did not compile or failed their own test, and ${count("no verdict")} got no verdict`,
  ];
}
