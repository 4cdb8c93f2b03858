/** Runs the cleanup of keys between a request and its repeat. It must keep a young key, and one whose request still runs. */

import { pointInWords } from "../../../../model/run/handler-words.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { trialOf } from "../../../../plan/trials/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { requestOfJob } from "../../../record/jobs/job-run.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { cleanupsOf } from "./aged-key.ts";

export async function failsBesideCleanup(route: JourneyRoute): Promise<boolean> {
  for (const plan of await cleanupPlans(route))
    if ((await route.run.try(plan))?.review.level === "failure") return true;
  return false;
}

export async function cleanupPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { plays, name } = route.run;
  const steps = (await plays.of([name])).points.filter(({ at }) => !at.isLate);
  // Before a commit, no other process sees the key.
  const pauses = steps.filter(({ at }, index) => steps[index - 1]?.commits && !at.isImplicit);
  return cleanupsOf(route).flatMap(({ job }) => {
    const cleanup = join(route, requestOfJob(job));
    const members = [name, cleanup, name];
    const more = {
      cleanup,
      expects: [
        [cleanup, name],
        [name, cleanup],
      ],
    };
    return [
      sequenceTrial("repeat", members, more),
      ...pauses.map(({ at }) =>
        trialOf("interleaving", [{ do: "overtake", members, at }], {
          ...more,
          phrases: [`${name} with ${cleanup} and a duplicate before the ${pointInWords(at)}`],
        }),
      ),
    ];
  });
}
