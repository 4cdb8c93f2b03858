/** Builds the description and the stable name of a trial that the fuzzer has generated. */
import { expiredPauses, type GeneratedPlan, type GeneratedStep } from "../../model/run/generated-plan.ts";
import { pointInWords } from "../../model/run/handler-words.ts";
import type { TrialIdentity } from "../../model/run/trial-identity.ts";
import { membersIn, trialOf, worded } from "../../model/run/trial-steps.ts";

export function generatedTrial(steps: readonly GeneratedStep[]): GeneratedPlan {
  const paused = steps.filter(({ pausesAt }) => pausesAt).length;
  const ending = paused === 0 ? [] : [paused === 1 ? "the paused request goes on" : "the paused requests go on"];
  // A time skip counts as a fault, because a request whose lease has expired may fail, and its client must then retry.
  const kind = steps.some((step) => step.do === "fail" || step.afterMs) ? "fault" : "interleaving";
  return { kind, ...worded([...steps.map(phraseOf), ...ending]), steps, isGenerated: true };
}

export function generatedIdentity({ steps, words }: GeneratedPlan): TrialIdentity {
  const name = `the sequence ${words}`;
  if (expiredPauses(steps).length > 0) return { family: "lease", name };
  if (steps.some((step) => step.do === "fail")) return { family: "fault", name };
  return { family: new Set(steps.flatMap(membersIn)).size > 1 ? "route-race" : "duplicate-race", name };
}

function phraseOf(step: GeneratedStep): string {
  const later = step.afterMs ? `${Math.round(step.afterMs / 1000)} s later ` : "";
  const paused = step.pausesAt ? ` paused before its ${pointInWords(step.pausesAt)}` : "";
  return later + trialOf("fault", [step]).words + paused;
}
