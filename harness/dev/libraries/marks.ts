/** Formats the result labels, such as "❌ twice", for the library table and the evidence pages. */
import { grouped } from "../../core/grouped.ts";
import type { Cell, Finding } from "./cell.ts";
import type { DraftResult } from "./draft.ts";
import type { Symptom } from "./vocabulary.ts";

const WITHOUT_FINDINGS = { clean: "✅", undecided: "❔ undecided", masked: "❔ undecided", "not-tested": "not tested" };
const OF_DRAFT = { yes: "✅", partly: "⚠️ partly", no: "no", undecided: "❔ undecided", "does not apply": "not tested" };
/** These symptoms are design choices and not harm, because a library need not compare payloads or store headers. */
const CHOICES: readonly Symptom[] = ["replays", "executes", "other headers"];

export function cellMark({ state, findings }: Cell): string {
  if (state !== "found") return WITHOUT_FINDINGS[state];
  const lines = [...grouped(findings, findingMark)].map(([mark, equal]) => {
    const forms = equal.flatMap(({ form }) => form ?? []);
    return forms.length > 0 ? `${mark}: ${forms.join(", ")}` : mark;
  });
  return lines.join("<br>");
}

export function findingMark({ symptom, isDocumented, sightings, confirmations }: Finding): string {
  const sign = CHOICES.includes(symptom) ? "⚠️" : isDocumented ? "📄" : "❌";
  const source = confirmations.length === 0 ? " (unconfirmed)" : sightings.length === 0 ? " (script only)" : "";
  return `${sign} ${symptom}${source}`;
}

export function draftMark({ answer }: DraftResult): string {
  return OF_DRAFT[answer];
}
