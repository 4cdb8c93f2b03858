import { implied } from "../../../model/run/candidates.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { candidateIdOf, type PlannedTrial, settled, toPlay } from "../../plans/planned-trial.ts";
import type { Handler } from "../../plans/route-plans.ts";
import { mayUse } from "../../plans/route-plans.ts";
import type { Start } from "../../play/baselines/baselines.ts";
import { isInJob } from "../../play/findings.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { unlessPlayed } from "../earlier-work.ts";
import type { Extent } from "../journey-route.ts";
import { tryThirdCopy } from "./at-once/third-copy.ts";

/** Limits the trials in one list, so that a request with very many steps does not take forever. */
const TRIALS_MAX = 400;

const STILL_BLOCKED = implied(
  "rival-still-blocked",
  "the other request waits for a lock from an earlier pause until the commit",
);

const SHARED_JOB = implied("shared-job", "its background job is already tested with another route that starts it");

export async function handlerOf({ setting }: RouteRun, member: string, start: Start = {}): Promise<Handler> {
  return { member, points: (await setting.baselines.of([member], start)).points };
}

/** Registers all planned trials for the scorecard, marks those that a rule makes unnecessary, and returns the rest. */
export function listed(run: RouteRun, plans: readonly PlannedTrial[]): readonly TrialPlan[] {
  for (const plan of plans)
    if (plan.settledBy) run.candidates.settle(run.candidateOf(plan), plan.settledBy);
    else run.candidates.list(run.candidateOf(plan));
  if (plans[0] === undefined) return [];
  const { situation } = run.candidateOf(plans[0]);
  return run.candidates.cut(toPlay(plans), {
    situation,
    most: TRIALS_MAX,
    what: "steps of a request",
    idOf: candidateIdOf,
  });
}

export async function tryAll(run: RouteRun, plans: readonly PlannedTrial[]): Promise<void> {
  for (const plan of listed(run, plans)) await unlessPlayed(run, plan, async () => void (await run.try(plan)));
}

/**
 * Runs trials that pause a request at a breakpoint.
 * `--quick` skips the pauses at which the other request is known to wait for a lock.
 */
export async function tryHolds(
  run: RouteRun,
  plans: readonly PlannedTrial[],
  { points }: Handler,
  { isQuick }: Extent,
) {
  const blocked = new Set<number>();
  for (const plan of listed(run, plans)) {
    const [step] = plan.steps;
    const index = step?.do === "overtake" && !step.isAfter ? points.findIndex(({ at }) => at === step.at) : -1;
    const { wasBlocked, rivalCommits = [] } = await unlessPlayed(run, plan, async () => {
      const played = await run.try(settled(plan, blocked.has(index) && STILL_BLOCKED));
      if (played) await tryThirdCopy(run, played, points, isQuick);
      return { wasBlocked: played?.play.wasBlocked, rivalCommits: played?.play.rivalCommits };
    });
    if (!isQuick || !wasBlocked || index < 0) continue;
    // The competing request waited for a lock during this pause, so it would also wait during the next pauses. Skip
    // them until the paused request commits, or uses a table in which the competing request has committed changes.
    const end = points.findIndex(
      (one, later) => later >= index && (one.at.kind === "commit" || rivalCommits.some((table) => mayUse(one, table))),
    );
    for (let later = index + 1; later <= end; later += 1) blocked.add(later);
  }
}

/** If another route tests this route's background job, marks the trials that disturb the job as unnecessary. */
export function withoutTriedJobs(
  plans: readonly PlannedTrial[],
  { triesJob }: Pick<Extent, "triesJob">,
): readonly PlannedTrial[] {
  return plans.map((plan) => settled(plan, !triesJob && isInJob(plan) && SHARED_JOB));
}
