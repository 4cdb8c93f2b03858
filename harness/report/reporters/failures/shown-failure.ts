/** The violation by which every format explains a cause, and the commands that repeat it. */

import { shellWord } from "../../../core/shell-word.ts";
import { splitId } from "../../parts/report-parts.ts";
import type { ReportedViolation } from "../../report.ts";
import type { ToldCause } from "./told-causes.ts";

export type Line = readonly [label: string, text: string];

/** Its texts call requests as its trace does: `A2`, and not `duplicates-at-once#7`. */
export function shownFailure(cause: ToldCause): ReportedViolation {
  const violation = cause.recipe?.failure ?? cause.lead;
  const labels = new Map(Object.entries(violation.trace?.labels ?? {}));
  if (labels.size === 0) return violation;
  const names = [...labels.keys()]
    .sort((one, other) => other.length - one.length)
    .map((id) => id.replace(/\W/g, "\\$&"));
  // One id may begin with another. A marker in quotes is a value of a body.
  const pattern = new RegExp(`(?<![\\w"/=-])(?:(?:the )?operation )?(${names.join("|")})(?![\\w"-])`, "g");
  const short = (text: string): string => text.replace(pattern, (all, id: string) => labels.get(id) ?? all);
  const { message, expected, actual, advice } = violation;
  return {
    ...violation,
    message: short(message),
    expected: short(expected),
    actual: short(actual),
    ...(advice && { advice: { ...advice, text: short(advice.text), facts: advice.facts.map(short) } }),
  };
}

/** Follows the name of the scenario. Beside a recipe, its requirement would suggest a trigger that the failure does not need. */
export function requirementText({ recipe, lead: { requirement } }: ToldCause): string {
  return recipe !== undefined || requirement === "" ? "" : `: ${requirement}`;
}

/** `target`: its name. Null: `again` does not know the violation. */
export function commandLines({ id, repeat, replay }: ReportedViolation, target: string | null): readonly Line[] {
  const [, program] = /^(.*?) replay /.exec(replay) ?? [];
  const debug = program && target && `${program} again ${shellWord(target)} --keep ${splitId(id)[1]}`;
  return [
    ...(debug ? [["debug", debug] as const] : []),
    ...(replay === "" ? [] : [["replay", replay] as const]),
    ["rerun", repeat],
  ];
}

/** The one command that a failure offers: it shows whether a repair has worked. */
export function mainCommandOf({ route, repeat, replay }: ReportedViolation): Line {
  return route || replay === "" ? ["rerun", repeat] : ["replay", replay];
}
