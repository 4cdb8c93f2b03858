/** Plans new operations that look like an earlier one, so that the service or its provider may drop them as repeats. */

import { grouped } from "../../../../core/grouped.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { inTurn, worded } from "../../../../model/run/trial-steps.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { RANDOM_ID } from "../../../../model/text/ids.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { mayBeEvent } from "../../columns/races/possible-events.ts";
import { type JourneyRoute, join, laterThan, startAfterRequest } from "../../journey-route.ts";
import { mayHaveTwoSenders } from "../requests/senders.ts";
import { UNUSED_KEY, withKey, withNewKey } from "../requests/variants.ts";
import { isStrict } from "./answers.ts";
import { type BoundPlan, boundPlan } from "./bound-plan.ts";

/** Sends a second operation before the job of the first has ended. It must do what it does after that job. */
export async function whileQueuedPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, baselines, name } = route;
  const once = await baselines.of([name]);
  if (request.isScheduled || !once.points.some(({ at }) => at.isLate)) return [];
  const next = laterThan(route).find(({ changes, request: { method } }) => changes.length > 0 && method !== "GET");
  const hasKey = request.key !== undefined && !isSealed(request);
  return [
    ...(hasKey ? await beforeJobPlans(route, once, withNewKey(request, UNUSED_KEY)) : []),
    ...(next?.route === request.route ? await beforeJobPlans(route, once, next) : []),
  ];
}

async function beforeJobPlans(
  route: JourneyRoute,
  once: Baseline,
  second: FixedRequest,
): Promise<readonly BoundPlan[]> {
  const { name, records } = route.run;
  const countIn = ({ trial }: Baseline, place: string): number =>
    trial.end.changes.filter((one) => one.place === place && (one.kind === "insert" || one.kind === "call")).length;
  // A recorded request may follow reads by which the test has waited for the job.
  const earlier = route.all.find((_, at) => route.all[at + 1]?.name === second.name) ?? route.request;
  const afterJob = await route.baselines.of([join(route, second)], startAfterRequest(route, earlier));
  const places = [...new Set(once.trial.end.changes.map(({ place }) => place))].filter(
    (place) => !records.includes(place) && countIn(once, place) > 0 && countIn(afterJob, place) > 0,
  );
  // The call of a job comes last, so it is also missing if an earlier row is.
  const place =
    places.find((one) => once.points.some(({ at }) => at.isLate && at.kind === "call" && at.place === one)) ??
    places.findLast((one) => once.points.some(({ at }) => at.isLate && at.place === baseNameOf(one)));
  if (place === undefined || afterJob.play.open.length > 0) return [];
  const words = `a new request before the end of the first one's job gets a success, but has no effect on ${EFFECT}`;
  const least = countIn(once, place) + 1;
  const plan = boundPlan(route, route.request, { kind: "whileQueued", effects: [{ place }], least, words });
  return [
    { ...plan, steps: inTurn([name, second.name]), ...worded([name, `${second.name} before that job has ended`]) },
  ];
}

/** Gives a later event of another sender the id of this event. */
export async function otherSenderPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run } = route;
  const { key } = request;
  const isEvent = (one: JourneyRequest): boolean => one.onceBy === "event" || mayBeEvent(one, route.all);
  if (key === undefined || !isEvent(request) || run.facts.repeat?.effect === "runs-again") return [];
  const events = laterThan(route).filter(
    (one) =>
      one.key &&
      one.key !== key &&
      isEvent(one) &&
      one.changes.length > 0 &&
      !isSealed(one) &&
      one.answer !== "untested",
  );
  const isPromised = isStrict(route, "otherSender");
  // One sender may use several paths. A random id is unique among all of them.
  const isAtOtherPath = (one: JourneyRequest): boolean =>
    (isPromised || !key.match(RANDOM_ID)) && one.request.path.split("?")[0] !== request.request.path.split("?")[0];
  const others = events.filter((one) => isAtOtherPath(one) || mayHaveTwoSenders(request, one));
  return [...grouped(others, (one) => one.route).values()].map(([other]) => {
    const ofEachTry = run.judge.sideTablesOf(run.record());
    const effects = other.changes.flatMap(({ place }) => (ofEachTry.includes(place) ? [] : { place }));
    const words = `an event of another sender with the same id gets a success, but has no effect on ${EFFECT}`;
    const copy = withKey(other, `with the id of ${request.name}`, key);
    const earlier = route.all[route.all.indexOf(other) - 1];
    return boundPlan(route, copy, { kind: "otherSender", effects, least: 1, words }, earlier);
  });
}
