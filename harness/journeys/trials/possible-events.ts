/**
 * An unsigned webhook with unknown names looks like the request of a client. So each request that a provider could have
 * sent also comes early and out of order. If that does harm, the run asks who sends it.
 */
import { fieldsOf } from "../../actions/request/exact-request.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { JourneyRequest } from "../record/journey-requests.ts";
import type { JourneyRoute } from "./journey-route.ts";
import { isOfUser } from "./requests/credentials.ts";
import { ask, wrongPlayOf } from "./unpromised.ts";

/** A provider posts its fields without the session of a user, and without a key that is named as one. */
export function mayBeEvent(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const { request, onceBy, key, measuredKey, sender, answer, isScheduled, response } = one;
  const isDecided = onceBy === "event" || sender || isScheduled || answer === "allowed" || (key && !measuredKey);
  if (isDecided || request.method !== "POST" || response.status >= 300) return false;
  // The URL of a webhook seldom names an object, so such a request needs an id of its own.
  return (key !== undefined || !one.route.includes(":id")) && fieldsOf(request).size > 0 && !isOfUser(one, all);
}

/** Whether the request is an event, or has an id of its own and may be one. */
export function isLikeEvent(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  return one.onceBy === "event" || (one.key !== undefined && mayBeEvent(one, all));
}

/** A refusal does no harm, because a provider delivers its event again. `when` describes the arrival. */
export async function tryAsEvent(
  route: JourneyRoute,
  event: JourneyRequest,
  plans: readonly TrialPlan[],
  when: string,
) {
  const facts = { journey: route.run.facts.journey, route: event.route };
  for (const plan of plans) {
    const wrong = await wrongPlayOf(route, plan, ({ play }) =>
      play.end.responses.every(({ reading }) => reading === "success"),
    );
    if (wrong === undefined || wrong.review.places.length === 0) continue;
    return ask(route, "races", {
      name: `the sender of ${event.route}`,
      harms: ["lost"],
      message: `if ${event.route} arrives ${when}, it gets a success and leaves other data in ${wrong.review.places.join(", ")}`,
      choices: [
        { when: "if it is a webhook, which may arrive in any order", line: answerLine(facts, "sentBy", "provider") },
        { when: "if its sender keeps the order", line: answerLine(facts, "sentBy", "client") },
      ],
    });
  }
}
