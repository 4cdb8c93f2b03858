/** Selects the violation that all formats show for a cause, and the commands that reproduce it. */

import { shellWord } from "../../../core/shell-word.ts";
import { splitId } from "../../parts/report-parts.ts";
import type { ReportedViolation } from "../../report.ts";
import type { ToldCause } from "./told-causes.ts";

export type Line = readonly [label: string, text: string];

/** Replaces attempt ids in the texts with the trace's short labels: `A2` instead of `duplicates-at-once#7`. */
export function shownFailure(cause: ToldCause): ReportedViolation {
  const violation = cause.recipe?.failure ?? cause.lead;
  const labels = new Map(Object.entries(violation.trace?.labels ?? {}));
  if (labels.size === 0) return violation;
  const names = [...labels.keys()]
    .sort((one, other) => other.length - one.length)
    .map((id) => id.replace(/\W/g, "\\$&"));
  // Matches only whole ids, because one may be a prefix of another. Skips quoted markers, which are values in a body.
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

/**
 * The requirement to print after the scenario's name. Omitted for a minimised failure, where it would suggest an
 * unneeded trigger.
 */
export function requirementText({ recipe, lead: { requirement } }: ToldCause): string {
  return recipe !== undefined || requirement === "" ? "" : `: ${requirement}`;
}

/** `target` is the target's name, or null if the command `again` does not know the violation. */
export function commandLines({ id, repeat, replay }: ReportedViolation, target: string | null): readonly Line[] {
  const [, program] = /^(.*?) again /.exec(replay) ?? [];
  const debug = program && target && `${program} again ${shellWord(target)} --keep ${splitId(id)[1]}`;
  return [
    ...(debug ? [["debug", debug] as const] : []),
    ...(replay === "" ? [] : [["replay", replay] as const]),
    ["rerun", repeat],
  ];
}

/** Returns the main command to show with a failure. The user runs it to check a repair. */
export function mainCommandOf({ route, repeat, replay }: ReportedViolation): Line {
  return route || replay === "" ? ["rerun", repeat] : ["replay", replay];
}
