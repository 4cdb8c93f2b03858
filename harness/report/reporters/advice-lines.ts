/** What triggered a violation and how to repair it, as labelled lines for the text formats. */

import type { ReportedViolation } from "../report.ts";
import { sequenceLines } from "../sequence-report.ts";
import { TRIGGER_WORDS } from "../trigger.ts";

export const NO_DIAGNOSIS = "The history shows what happened, but does not prove which change repairs it.";

type Line = readonly [label: string, text: string];

export function adviceLines({ trigger, faults = [], advice, repair, sequence }: ReportedViolation): readonly Line[] {
  if (trigger === undefined) return repair === undefined ? [] : [["repair", repair]];
  const happened: Line[] = [
    ...sequenceLines(sequence),
    ["trigger", TRIGGER_WORDS[trigger]],
    ...faults.map((fault): Line => ["fault", fault]),
  ];
  if (advice === undefined) return [...happened, ["repair", `unknown. ${NO_DIAGNOSIS}`]];
  return [
    ...happened,
    ["repair", `${advice.title} (${advice.id})`],
    ["how", advice.text],
    ...advice.facts.map((fact): Line => ["evidence", fact]),
  ];
}
