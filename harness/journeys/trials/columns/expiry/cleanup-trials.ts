/**
 * Runs the cleanup of idempotency keys between a request and its repeat. The cleanup must keep recent keys, and those
 * whose request is still running.
 */

import { pointInWords } from "../../../../model/run/handler-words.ts";
import { routeOfJob } from "../../../../model/run/timed-job.ts";
import type { HandlerPoint, TrialPlan } from "../../../../model/run/trial-plan.ts";
import { trialOf } from "../../../../model/run/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { HOLD_MS } from "../../../play/steps/rival-waits.ts";
import { requestOfJob } from "../../../record/jobs/job-run.ts";
import { POLLS } from "../../../record/jobs/service-jobs.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { cleanupsOf, sweepsOf } from "./aged-key.ts";

const TOO_SLOW_FOR_PAUSE =
  "the cleanup of keys does not meet a running request. Name its command in `jobs`, or let it run every second in tests";

export async function failsBesideCleanup(route: JourneyRoute): Promise<boolean> {
  for (const plan of await cleanupPlans(route))
    if ((await route.run.try(plan))?.review.level === "failure") return true;
  const { slow } = await deletingSweepsOf(route);
  if (slow && (await pausesOf(route)).length > 0)
    noteUnplayed(route, "expiry", "a cleanup of keys during the request", TOO_SLOW_FOR_PAUSE);
  return false;
}

export async function cleanupPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { name } = route;
  const pauses = await pausesOf(route);
  const during = (members: readonly string[], words: string, more: Pick<TrialPlan, "cleanup" | "expects">) =>
    pauses.map((at) =>
      trialOf("interleaving", [{ do: "overtake", members, at }], {
        ...more,
        phrases: [`${name} with ${words} before the ${pointInWords(at)}`],
      }),
    );
  const ofJobs = cleanupsOf(route).flatMap(({ job }) => {
    const cleanup = join(route, requestOfJob(job));
    const more = {
      cleanup,
      expects: [
        [cleanup, name],
        [name, cleanup],
      ],
    };
    const after = sequenceTrial("repeat", [name, cleanup, name], more);
    if (job.ofStart?.precedesRequests) return [after];
    // Also plan a trial without a duplicate, because a duplicate may store the deleted key again, and so hide its loss.
    return [
      after,
      ...during([name, cleanup, name], `${cleanup} and a duplicate`, more),
      ...during([name, cleanup], cleanup, more),
    ];
  });
  // If the cleanup is a polling loop, only pause the request, because the loop starts by itself.
  // The pause lasts until each loop with a short interval has run once.
  const ofPolls = during([name], "the cleanup of keys", { cleanup: routeOfJob(POLLS), expects: [[name]] });
  return [...ofJobs, ...((await deletingSweepsOf(route)).quick ? ofPolls : [])];
}

/** Lists the points right after each commit of the request. If it is paused there, a cleanup job can see its key. */
async function pausesOf({ name, baselines }: JourneyRoute): Promise<readonly HandlerPoint[]> {
  const steps = (await baselines.of([name])).points.filter(({ at }) => !at.isLate);
  return steps.filter(({ at }, index) => steps[index - 1]?.commits && !at.isImplicit).map(({ at }) => at);
}

/**
 * Tells whether the service has polling loops that delete idempotency keys. `quick` is true if such a loop runs often
 * enough to run while a request is paused. `slow` is true if such a loop has a longer interval.
 */
async function deletingSweepsOf(route: JourneyRoute): Promise<{ readonly quick: boolean; readonly slow: boolean }> {
  const sweeps = (await sweepsOf(route)).filter(({ deletes }) => deletes);
  const areQuick = sweeps.map(({ name }) => route.target.polls.isQuick(name, HOLD_MS.most - HOLD_MS.least / 2));
  return { quick: areQuick.includes(true), slow: areQuick.includes(false) };
}
