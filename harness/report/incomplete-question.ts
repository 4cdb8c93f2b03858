/** The question about an incomplete repair: what has improved, what still goes wrong, and how to finish. */

import { shownFailure } from "./reporters/failures/shown-failure.ts";
import type { ToldCause } from "./reporters/failures/told-causes.ts";
import { findingOf } from "./reporters/findings.ts";
import type { Warning } from "./reporters/questions.ts";

const USUAL_REPAIR = {
  title: "Make the check and the write one step",
  text: "Use a unique index, or hold a lock from the check until the commit.",
};

/** `causes` are the route's new failures, the worst first. */
export function incompleteQuestion(
  route: string,
  improved: string,
  causes: readonly [ToldCause, ...ToldCause[]],
): Warning {
  const { advice, trace } = shownFailure(causes[0]);
  const findings = causes.map(findingOf);
  const source = findings[0]?.code;
  return {
    name: route,
    harms: ["twice"],
    message: `the repair of ${route} is incomplete. Will you finish it, or accept what remains?`,
    choices: [],
    incomplete: {
      improved,
      remains: findings.map(({ headline, trial }) => `${headline.replace(`${route}: `, "")}. Trigger: ${trial}`),
      repair: advice ? { title: advice.title, text: advice.text } : USUAL_REPAIR,
      ...(source && { source }),
      ...(trace && { trace }),
    },
  };
}
