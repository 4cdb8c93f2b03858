/**
 * Sends a different request with an idempotency key that is already used. Sometimes only an experiment suggests that a
 * field is such a key. The field may then be the id of an event or an object, of which the service rightly keeps the
 * first version. In that case, a success without an effect leads to a question for the user, and not to a failure.
 */

import { answerLine } from "../../../../model/run/answer-line.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { valueFor } from "../../../../model/target/journeys.ts";
import { unlessPlayed } from "../../earlier-work.ts";
import { settingsOf } from "../../experiments/life/key-life.ts";
import { ask } from "../../experiments/unpromised.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { listed } from "../try-plans.ts";

export async function tryOtherRequests(route: JourneyRoute, plans: readonly TrialPlan[]): Promise<void> {
  const { request, run, requests } = route;
  const isOpen = request.measuredKey && !request.scope && !valueFor(request.route, settingsOf(route).differentRequest);
  for (const plan of listed(run, plans))
    await unlessPlayed(run, plan, async () => {
      const { review, play } = (await run.try(plan)) ?? {};
      if (!isOpen || review?.level !== "note" || !review.sites.includes("not-refused")) return;
      const { otherField } = requests.named(play?.end.responses.at(-1)?.member ?? run.name);
      const other = otherField === undefined ? "a different request" : `another \`${otherField}\``;
      ask(route, "payload", {
        name: `a different request to ${request.route}`,
        harms: ["lost"],
        message: `${request.route} ignores ${other} under a used \`${request.measuredKey}\`, and reports a success. Is that a bug?`,
        choices: [
          { when: "if that is a bug, to fail the run", line: answerLine(run.facts, "routes", "once") },
          {
            when: "if the first request with that id wins, to let it pass",
            line: answerLine(run.facts, "routes", "once per key"),
          },
        ],
      });
    });
}
