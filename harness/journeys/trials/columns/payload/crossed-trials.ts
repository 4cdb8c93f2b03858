/** Trials that send the key of an unfinished request with another payload, or to another route. */

import { implied, impossible } from "../../../../model/run/candidates.ts";
import type { RouteTrial } from "../../../../model/run/route-group.ts";
import type { SituationId } from "../../../../model/run/scorecard.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { crossedAfterErrors, crossedAfterLeases, crossedInFlight } from "../../../plans/crossed-plans.ts";
import { leasePoints } from "../../../plans/lease-plans.ts";
import { settled } from "../../../plans/planned-trial.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { unlessPlayed } from "../../earlier-work.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { haveOneUser, withKey } from "../../experiments/requests/variants.ts";
import { hasOwnKey, isShared, type JourneyRoute, join, laterThan, type Phase } from "../../journey-route.ts";
import { holdPoints } from "../../keys/key-experiments.ts";
import { handlerOf } from "../try-plans.ts";

const ANY = "another request with the key of an unfinished one";

const NO_SECOND = impossible(
  "no-second-request",
  "no other payload or route was found that the service tells from a retry, even after the first request has ended",
);
const FAILED_RACE = implied("failed-race", "even a duplicate breaks this race");
const KEPT_KEY = implied("kept-key", "the key was already closed to the other request at an earlier step");
const MIDDLE_STAGE = implied("middle-stage", "the other request comes at the first step and at the last one");
const LIKE_PAYLOAD = implied("like-payload", "another payload meets the same unfinished key");

export const tryCrossedRequests: Phase = async (route, { isQuick }) => {
  if (!hasOwnKey(route)) return;
  const { run, name } = route;
  const handler = await handlerOf(run, name);
  const [at] = await holdPoints(route);
  // A committed claim may have another scope than the stored response, which only another route shows.
  const mayScopeClaim = leasePoints(handler, false).length > 0 && !run.trials.some(refusesOtherRoute);
  const seconds = await secondRequests(route, "payload", !isQuick || mayScopeClaim);
  for (const second of seconds) {
    const plan = settled(crossedInFlight([name, second], at), run.hasFailed("duplicate-race") && FAILED_RACE);
    await unlessPlayed(run, plan, async () => void (await run.try(plan, { isGuess: true })));
  }
  for (const second of isQuick ? seconds.slice(0, 1) : seconds)
    await tryStages(route, crossedAfterErrors(handler, second), isQuick);
};

export const tryCrossedLeases: Phase = async (route, { isQuick }) => {
  const { run, name, service } = route;
  const { pauseMs = AGES_MS.claim } = service.target.file.journeys?.[run.facts.journey] ?? {};
  const handler = await handlerOf(run, name);
  if (!hasOwnKey(route) || pauseMs === 0 || leasePoints(handler, false).length === 0) return;
  for (const second of await secondRequests(route, "lease", !isQuick))
    await tryStages(route, crossedAfterLeases(handler, second, pauseMs), isQuick);
};

/** Such a service has one record for both routes, and treats another route as it does another payload. */
function refusesOtherRoute({ end }: RouteTrial): boolean {
  return end.identity?.family === "other-route" && end.responses[0]?.reading === "refusal";
}

/** `--quick` plays the first stage, and also the last one if the second request has got the key. */
async function tryStages({ run }: JourneyRoute, plans: readonly TrialPlan[], isQuick: boolean): Promise<void> {
  let isKept = false;
  for (const plan of plans) {
    const isMiddle = plan !== plans[0] && plan !== plans.at(-1);
    const rule = isQuick && (isKept ? KEPT_KEY : isMiddle && MIDDLE_STAGE);
    const isRefused = await unlessPlayed(run, plan, async () => {
      const played = await run.try(settled(plan, rule), { isGuess: true });
      const own = played?.play.end.responses.filter(({ member }) => member !== run.name);
      return own?.every(({ reading }) => reading === "refusal") ?? false;
    });
    isKept ||= isRefused;
  }
}

/** Without `needsBoth`, another route stands in only if there is no other payload. */
async function secondRequests(route: JourneyRoute, situation: SituationId, needsBoth: boolean) {
  const { candidates } = route.run;
  const payload = await crossingPayload(route);
  if (payload.length > 0 && !needsBoth) {
    candidates.settle({ situation, id: "another route with the key of an unfinished request" }, LIKE_PAYLOAD);
    return payload;
  }
  const both = [...payload, ...(await crossingRoute(route))];
  if (both.length === 0) candidates.settle({ situation, id: ANY }, NO_SECOND);
  return both;
}

/** Finds another payload that a finished key refuses. It prefers an amount, which responses and calls show. */
export async function crossingPayload(route: JourneyRoute): Promise<readonly string[]> {
  const { requests } = await otherFieldsOf(route);
  const isAmount = (field = "") => route.request.amountFields?.some((one) => one.endsWith(`/${field}`));
  const other = requests.find(({ otherField }) => isAmount(otherField)) ?? requests[0];
  if (other === undefined) return [];
  const second = join(route, other);
  const { trial } = await route.baselines.of([route.name, second]);
  return trial.end.responses[1]?.reading === "refusal" ? [second] : [];
}

/** Finds a nearby request of this user to another route that works with this key alone, and gets no replay after it. */
export async function crossingRoute(route: JourneyRoute): Promise<readonly string[]> {
  const { request, all, name, run, baselines } = route;
  if (isShared(route, "endpoint")) return [];
  const isOther = (one: typeof request): boolean =>
    one.route !== request.route &&
    one.key !== undefined &&
    one.onceBy === request.onceBy &&
    one.response.status < 400 &&
    haveOneUser(one, request) &&
    !isSealed(one);
  const nearest = [all.slice(0, all.indexOf(request)).findLast(isOther), laterThan(route).find(isOther)];
  for (const other of nearest.flatMap((one) => one ?? [])) {
    const second = join(route, withKey(other, `with the key of ${name}`, request.key ?? ""));
    if (!(await baselines.of([second])).play.hasTakenEffect(second)) continue;
    const { trial } = await baselines.of([name, second]);
    if (trial.end.responses[1]?.reading === "refusal" || run.judge.runsAgain(run.record(), trial)) return [second];
  }
  return [];
}
