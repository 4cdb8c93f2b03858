/**
 * Asks the user what no experiment can tell: how long clients retry, and whether a failure releases the idempotency
 * key. One answer covers all routes of a recorded test.
 */
import { DAY_MS } from "../../core/duration.ts";
import { firstOfEach } from "../../core/grouped.ts";
import { spanText } from "../../core/span-text.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";

export function keyLifeQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const keptMsOf = ({ facts: { keyLife } }: RouteGroup): number =>
    keyLife?.forgotten?.together ? 0 : (keyLife?.forgotten?.keptMs ?? DAY_MS);
  const all = groups.toSorted((one, other) => keptMsOf(one) - keptMsOf(other)).flatMap(questionsOf);
  return firstOfEach(all, ({ choices }) => choices[0]?.line);
}

function questionsOf({ facts: { route, journey, keyLife = {} } }: RouteGroup): readonly Question[] {
  const { forgotten, retriedDecline, deadJob } = keyLife;
  const choice = (when: string, setting: string) => ({ when, line: `journeys.${journey}.${setting}` });
  const questions: Question[] = [];
  if (forgotten?.isAsked) {
    const { together, keptMs, withinMs } = forgotten;
    const when = together ? `even a new key ${together}` : `its key within ${spanText(withinMs)}`;
    questions.push({
      name: "the retention of keys",
      harms: ["twice"],
      message: `${route} forgets ${when}, and a repeat then runs again. How late may a client retry?`,
      choices: [
        choice("if later than that, to fail the run (a day is an example)", `retentionMs: ${DAY_MS}`),
        choice("if never that late", `retentionMs: ${together ? 0 : keptMs}`),
      ],
    });
  }
  if (retriedDecline !== undefined)
    questions.push({
      name: "a retry after a decline",
      harms: ["twice"],
      message: `${route} reports a decline, and its retry then calls ${retriedDecline} with a new provider key. May a retry charge?`,
      choices: [
        choice("if a retry must get the decline again", "afterDecline: stored"),
        choice("if a retry may charge", "afterDecline: released"),
      ],
    });
  if (deadJob !== undefined)
    questions.push({
      name: "a retry after a failed job",
      harms: ["lost"],
      message: `the job of ${route} gives up on ${deadJob}. A retry then gets a success, and the work is never done. Is that a bug?`,
      choices: [
        choice("if that is a bug, to fail the run", "afterFailedJob: released"),
        choice("if clients read the job's status, and send a new key", "afterFailedJob: stored"),
      ],
    });
  return questions;
}
