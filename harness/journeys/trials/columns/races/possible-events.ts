/**
 * An unsigned webhook with unusual field names looks like a client's request. So each request that a provider could
 * have sent is also tried early and out of order. If that does harm, the run asks the user who sends the request.
 */
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { answerLine } from "../../../../model/run/answer-line.ts";
import type { Question } from "../../../../model/run/footprint.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isOfUser, userOf } from "../../experiments/requests/credentials.ts";
import { issuesOf } from "../../experiments/requests/issuers.ts";
import { areInOrder } from "../../experiments/requests/ordered-updates.ts";
import { ask, wrongPlayOf } from "../../experiments/unpromised.ts";
import type { JourneyRoute } from "../../journey-route.ts";

/**
 * Whether a request may be an unrecognised webhook. Usually that is a POST without a user's session, and without an
 * explicit idempotency key. If a field shows which of two requests is newer, the rules are looser: any method, an id in
 * the path, and a token that the whole test uses are allowed.
 */
export function mayBeEvent(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const { request, onceBy, key, measuredKey, sender, answer, isScheduled, response } = one;
  const isDecided = onceBy === "event" || sender || isScheduled || answer === "allowed" || (key && !measuredKey);
  if (isDecided || response.status >= 300 || fieldsOf(request).size === 0) return false;
  // A webhook's URL seldom contains an object's id. So a request to such a URL must also have an event id.
  if (request.method === "POST" && (key !== undefined || !one.route.includes(":id")) && !isOfUser(one, all))
    return true;
  if (!all.some((other) => areInOrder(one, other) || areInOrder(other, one))) return false;
  return userOf(one, all) === undefined && issuesOf(one, all).length === 0;
}

/** Whether the request is an event, or has an id of its own and may be one. */
export function isLikeEvent(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  return one.onceBy === "event" || (one.key !== undefined && mayBeEvent(one, all));
}

/**
 * Sends a request that may be a webhook earlier or later than recorded. If it succeeds but leaves wrong data, this asks
 * the user whether it is a webhook. A refusal is harmless, because a provider would deliver the event again.
 * `when` says when the request arrives, such as "after POST /ship".
 */
export async function tryAsEvent(
  route: JourneyRoute,
  event: JourneyRequest,
  plans: readonly TrialPlan[],
  when: string,
) {
  for (const plan of plans) {
    const wrong = await wrongPlayOf(route, plan, ({ play }) =>
      play.end.responses.every(({ reading }) => reading === "success"),
    );
    if (wrong === undefined || wrong.review.places.length === 0) continue;
    const message = `if ${event.route} arrives ${when}, it gets a success and leaves other data in ${wrong.review.places.join(", ")}`;
    return ask(route, "races", senderQuestion(route, event, "provider", message));
  }
}

const SENDERS = {
  provider: ["if it is a webhook, which may arrive in any order", "if its sender keeps the order"],
  scheduler: ["if a scheduler sends it again and again", "if a user sends it once"],
} as const;

export function senderQuestion(
  { run }: JourneyRoute,
  { route }: JourneyRequest,
  sender: keyof typeof SENDERS,
  message: string,
): Question {
  const [facts, [ifSo, ifNot]] = [{ journey: run.facts.journey, route }, SENDERS[sender]];
  const choices = [
    { when: ifSo, line: answerLine(facts, "sentBy", sender) },
    { when: ifNot, line: answerLine(facts, "sentBy", "client") },
  ];
  return { name: `the sender of ${route}`, harms: ["lost"], message: `${message}. Who sends it?`, choices };
}
