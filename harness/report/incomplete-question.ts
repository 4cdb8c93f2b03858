/** The question about an incomplete repair: what has improved, what still goes wrong, and how to finish. */

import { withFewQuestions } from "./remarks/few-questions.ts";
import type { Report } from "./report.ts";
import { shownFailure } from "./reporters/failures/shown-failure.ts";
import type { ToldCause } from "./reporters/failures/told-causes.ts";
import { findingOf } from "./reporters/findings.ts";
import { isQuestion, singleQuestions, type Warning } from "./reporters/questions.ts";

const USUAL_REPAIR = {
  title: "Make the check and the write one step",
  text: "Use a unique index, or hold a lock from the check until the commit.",
};

const REPEAT_REPAIR = {
  title: "Let the guard cover each write and call",
  text: "Return before all of them if the request is a repeat.",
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
    message: messageFor(route),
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

/** Rewrites the question about a repeat that runs again, if that repeat doubles less than on the base. */
export function withSmallerRepeats(report: Report): Report {
  const { weakEvidence = [], against, watched } = report;
  const gainOn = ({ name, repeat }: Warning) => repeat && against?.incomplete?.find(({ route }) => route === name);
  const all = singleQuestions(weakEvidence);
  if (!all.some(gainOn)) return report;
  const questions = all.map((question): Warning => {
    const [{ repeat }, gain] = [question, gainOn(question)];
    if (!repeat || !gain) return question;
    const { effect, source, likely } = repeat;
    const remains = [`after a repeat, ${effect}`];
    const repair = likely?.repair ?? REPEAT_REPAIR;
    const incomplete = { improved: gain.improved, remains, repair, source, trace: likely?.trace };
    return { ...question, message: messageFor(gain.route), choices: [], incomplete };
  });
  const others = weakEvidence.filter((one) => !isQuestion(one));
  return { ...report, weakEvidence: withFewQuestions([...questions, ...others], watched) };
}

function messageFor(route: string): string {
  return `the repair of ${route} is incomplete. Will you finish it, or accept what remains?`;
}
