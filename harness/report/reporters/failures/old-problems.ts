/** With `--against`: the problems that the merge base has too, and those that only it has. */

import { grouped } from "../../../core/grouped.ts";
import { lineText, type SourceLine } from "../../../core/source-line.ts";
import { placeName } from "../../../model/run/change-facts.ts";
import type { Defect } from "../../known-defects.ts";
import type { Report } from "../../report.ts";
import { routeHeadline, worstOf } from "../../reported-route.ts";
import { defectsText } from "./defects-text.ts";
import { causeWith, type ToldCause, toldCauses } from "./told-causes.ts";

export interface OldProblem {
  readonly headline: string;
  readonly code: SourceLine | undefined;
}

/** One for each route of a finding, so that the headline of one route hides no other. Questions come last. */
export function oldProblemsIn(report: Report): readonly OldProblem[] {
  const { failures = [], questions = [], places = [] } = report.against ?? {};
  const causes = toldCauses(report);
  const codeOf = (name: string) => places.find((one) => one.name === name);
  const problems = grouped(failures, (defect) => {
    const cause = causeWith(causes, defect);
    // A new finding joins all that its changed line causes, so it may hold several old problems.
    return JSON.stringify([cause?.id, defect.operation, cause?.isKnown ? "" : (defect.cause ?? defect.invariant)]);
  });
  return [
    ...[...problems.values()].map((defects) => {
      const [{ operation = "", place = "" }] = defects;
      const own = ofRoute(causeWith(causes, defects[0]), defects[0]);
      return {
        headline: own ? routeHeadline(own) : defectsText(defects),
        code: own?.source?.[0] ?? codeOf(placeName(operation, place)),
      };
    }),
    ...questions.map(({ name, message }) => ({ headline: message, code: codeOf(name) })),
  ];
}

function ofRoute(cause: ToldCause | undefined, { operation = "" }: Defect) {
  const routes = cause?.isKnown ? [cause.lead, ...cause.others].map(({ route }) => route) : [];
  return routes[0]?.name === operation ? routes[0] : worstOf(routes, operation);
}

export function oldProblemText({ headline, code }: OldProblem): string {
  if (code === undefined || headline.includes(lineText(code))) return headline;
  return /[.?]$/.test(headline) ? `${headline} (${lineText(code)})` : `${headline} at ${lineText(code)}`;
}

/** Leaves out the problems that the known failures already report as fixed. */
export function fixedSinceBase({ against, known }: Report) {
  const fixed = against?.fixed ?? [];
  return fixed.filter(({ id }) => !known?.fixed.some(({ finding }) => finding === id));
}
