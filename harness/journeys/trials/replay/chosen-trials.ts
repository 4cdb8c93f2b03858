/**
 * Reruns the saved trials of a failure for `idemproof again`.
 * Requests are matched by name, because ids differ between recordings.
 */

import { Failure } from "../../../core/fail.ts";
import type { RouteChoice } from "../../../model/run/route-choice.ts";
import { formIn } from "../../../model/run/route-identity.ts";
import { AFTER_RATE_LIMIT } from "../../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { hasKill, isInJob } from "../../play/findings.ts";
import { afterCrash } from "../columns/crash/database-crash.ts";
import { afterEviction } from "../columns/crash/eviction.ts";
import { retryAfterRateLimit } from "../columns/errors/rate-limit.ts";
import { agedAnew, CLEANUP_MS_MAX } from "../columns/expiry/aged-key.ts";
import { cleanupPlans } from "../columns/expiry/cleanup-trials.ts";
import { afterOtherKeys } from "../columns/expiry/full-store.ts";
import { prepareFlows } from "../columns/races/flow-trials.ts";
import { playBeforeJob } from "../columns/races/race.ts";
import { answerPlans } from "../columns/retry/answer-trials.ts";
import { prepareBatch } from "../columns/retry/batch-trials.ts";
import { secondOperationPlans } from "../columns/retry/second-operation.ts";
import { tryAll } from "../columns/try-plans.ts";
import { prepareBound } from "../experiments/bounds/bound-trials.ts";
import { prepareSeries } from "../experiments/limits/series.ts";
import { CLIENTS } from "../experiments/requests/other-keys.ts";
import { secondOperationsOf } from "../experiments/requests/siblings.ts";
import { asOtherUsers } from "../experiments/requests/variants.ts";
import { prepareRival } from "../experiments/rivals/join-rival.ts";
import { prepareWalk } from "../experiments/states/join-walk.ts";
import { type JourneyRoute, join } from "../journey-route.ts";
import { withErrorControls } from "../keys/error-controls.ts";
import { prepareKeyHarms } from "../keys/key-harms.ts";
import type { JourneyRun } from "../schedule/journey-run.ts";
import { keepsSessions, recoverByRestarts } from "../schedule/restart-recovery.ts";
import { prepareKeyTrials } from "./key-trials.ts";

export async function playRecipe(
  journey: JourneyRun,
  { group, trials }: NonNullable<RouteChoice["only"]>,
): Promise<void> {
  await recoverByRestarts(journey, await journey.record(({ name }) => name === group));
  const route = journey.routes.get(group);
  if (route === undefined || route.run.facts.notTested) return;
  const { keep } = journey.service;
  await prepare(route, trials);
  if (keep === undefined) {
    for (const plan of trials) await route.run.confirm(plan);
    return;
  }
  // The first run of a failing trial is followed by baseline runs, which overwrite its final state.
  // So run a throwaway copy first.
  await tryAll(route.run, structuredClone(trials));
  await tryAll(route.run, trials);
  await keep(() => tryAll(route.run, trials));
}

/** Recreates the checkpoints and the additional requests that the saved trials refer to. */
export async function prepare(route: JourneyRoute, plans: readonly TrialPlan[]): Promise<void> {
  const { all, recorded = all, requests, checkpoints, baselines } = route;
  if (plans.some((plan) => hasKill(plan) || (plan.start && "hasCrashed" in plan.start))) await keepsSessions([route]);
  const known = [...recorded, ...(await secondOperationsOf(route)), ...asOtherUsers(route.request, all)];
  const named = <One extends { readonly name: string }>(some: readonly One[], name: string): One => {
    const named = some.find((one) => one.name === name);
    if (named === undefined) throw new Failure("usage", `the journey no longer sends ${name}: run all of it again`);
    return named;
  };
  for (const plan of plans) {
    const { start, story, steps, expects = [] } = plan;
    if (plan.setup) await prepareRival(route, plan.setup, story);
    if (plan.walk) await prepareWalk(route, story ?? "", plan.walk);
    else if (story === AFTER_RATE_LIMIT) await retryAfterRateLimit(route, CLIENTS.whole);
    else if (plan.cleanup) await cleanupPlans(route);
    else if (plan.flow) await prepareFlows(route, plan.flow);
    else if (plan.batch) await prepareBatch(route, plan);
    else if (plan.bound) {
      await prepareBound(route, plan.bound);
      await answerPlans(route);
    } else if (plan.kind === "variation" || (plan.kind === "repeat" && !start)) await prepareKeyTrials(route, plan);
    if (formIn({ sent: steps.flatMap(membersIn).filter((one) => !requests.has(one)) })) await prepareKeyHarms(route);
    if (plan.kind === "variation" && steps.flatMap(membersIn).some((one) => !requests.has(one)))
      await secondOperationPlans(route);
    if (start && "hasCrashed" in start) checkpoints.set(story, await afterCrash(route));
    else if (start && "hasEvicted" in start) checkpoints.set(story, await afterEviction(route));
    else if (start && "otherKeys" in start)
      checkpoints.set(story, (await afterOtherKeys(route, start.otherKeys, CLEANUP_MS_MAX.whole)).checkpoint);
    else if (start && "agedMs" in start) checkpoints.set(story, await agedAnew(route, start.agedMs));
    else if (start && "after" in start) checkpoints.set(story, named(all, start.after).after);
    else if (start && !checkpoints.has(story)) await prepareSeries(route, start);
    for (const name of steps.flatMap(membersIn)) if (!requests.has(name)) join(route, named(known, name));
    if (plan.isOfRules && !checkpoints.has(story))
      throw new Failure("usage", `only a whole run reaches the state ${story}: run all of it again`);
    if (expects.length > 0 && story !== undefined && !checkpoints.has(story))
      throw new Failure("usage", `the journey no longer reaches the state ${story}: run all of it again`);
    for (const sequence of expects) await baselines.of(sequence, plan);
    await withErrorControls(route, [plan]);
    if (isInJob(plan) && steps[0]?.do === "overtake" && new Set(steps[0].members).size === 2)
      await playBeforeJob(route, steps[0].members, plan);
  }
}
