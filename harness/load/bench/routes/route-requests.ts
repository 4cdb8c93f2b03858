/** Helpers that remove the key from a route's request, and recognise the response to a replay. */

import type { HttpRequest } from "../../../model/target/operation.ts";
import type { JourneyStep } from "../../journeys/journey.ts";
import { type Answer, statusOf } from "../../journeys/user.ts";

export function withoutKey({ keyHeaders }: JourneyStep): (request: HttpRequest) => HttpRequest {
  return (request) => ({
    ...request,
    headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => !keyHeaders.includes(name))),
  });
}

/**
 * Whether this is the expected response to a repeated request. It may correctly have another status than the first,
 * such as 409.
 */
export function isReplayed(step: JourneyStep, answer: Answer): boolean {
  return answer.is === "recorded" || statusOf(answer) === step.repeat?.status;
}
