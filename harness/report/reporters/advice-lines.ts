/** What triggers a cause and how to repair it, as labelled lines for every format. */

import { recipeLines } from "../recipe-lines.ts";
import type { ReportedViolation } from "../report.ts";
import { sequenceLines } from "../sequence-report.ts";
import { TRIGGER_WORDS } from "../trigger.ts";
import { interleavingTitle } from "./interleaving-text.ts";
import type { Line } from "./shown-failure.ts";
import type { ToldCause } from "./told-causes.ts";

export const NO_DIAGNOSIS = "The history shows what happened, but does not prove which change repairs it.";

export function triggerLines(cause: ToldCause): readonly Line[] {
  const { trigger, faults = [], sequence, order, trace } = cause.lead;
  if (cause.recipe !== undefined) return recipeLines(cause);
  return [
    ...recipeLines(cause),
    ...sequenceLines(sequence),
    ...(trigger === undefined ? [] : [["trigger", TRIGGER_WORDS[trigger]] as const]),
    ...(order === undefined ? [] : [["order", interleavingTitle(order)] as const]),
    ...(trace === undefined ? faults : []).map((fault): Line => ["fault", fault]),
  ];
}

export function adviceLines({ trigger, advice, repair }: ReportedViolation): readonly Line[] {
  if (trigger === undefined) return repair === undefined ? [] : [["repair", repair]];
  if (advice === undefined) return [["repair", `unknown. ${NO_DIAGNOSIS}`]];
  return [
    ["repair", `${advice.title} (${advice.id})`],
    ["how", advice.text],
    ...advice.facts.map((fact): Line => ["evidence", fact]),
  ];
}
