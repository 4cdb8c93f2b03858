/** Reruns a failed fuzz sequence for `idemproof again`, after repeating the probes that the fuzzer ran before it. */

import { Failure } from "../../../core/fail.ts";
import type { GeneratedPlan } from "../../../model/run/generated-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { hasKill } from "../../play/findings.ts";
import { tryAll } from "../columns/try-plans.ts";
import { prepareRival } from "../experiments/rivals/join-rival.ts";
import { join } from "../journey-route.ts";
import type { JourneyRun } from "../schedule/journey-run.ts";
import { keepsSessions, recoverByRestarts } from "../schedule/restart-recovery.ts";
import { ingredientsOf, tryLostReplies } from "./ingredients.ts";

export async function replaySequence(journey: JourneyRun, group: string, plan: GeneratedPlan) {
  await recoverByRestarts(journey, await journey.record(({ name }) => name === group));
  const route = journey.routes.get(group);
  if (route === undefined || route.run.facts.notTested) return;
  const { run, requests } = route;
  if (hasKill(plan)) await keepsSessions([route]);
  await tryLostReplies(run);
  if (plan.setup) await prepareRival(route, plan.setup, plan.story);
  for (const one of route.recorded ?? route.all) if (plan.steps.flatMap(membersIn).includes(one.name)) join(route, one);
  const missing = () => plan.steps.flatMap(membersIn).find((name) => !requests.has(name));
  if (missing()) await ingredientsOf(route);
  if (missing()) throw new Failure("usage", `the journey no longer sends ${missing()}: run \`fuzz\` again`);
  const { keep } = journey.service;
  if (keep === undefined) return void (await run.confirm(plan));
  // The first run of a failing trial is followed by baseline runs, which overwrite its final state.
  // So run a throwaway copy first.
  await tryAll(run, [structuredClone(plan), plan]);
  await keep(() => tryAll(run, [plan]));
}
