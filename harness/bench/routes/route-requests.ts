/** The requests of a route in each class. */
import type { JourneyStep } from "../../load/journeys/journey.ts";
import { type Answer, statusOf } from "../../load/journeys/user.ts";
import type { HttpRequest } from "../../model/target/operation.ts";

export function withoutKey({ keyHeaders }: JourneyStep): (request: HttpRequest) => HttpRequest {
  return (request) => ({
    ...request,
    headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => !keyHeaders.includes(name))),
  });
}

/** A repeat may rightly get another status than the first request, such as 409. */
export function isReplayed(step: JourneyStep, answer: Answer): boolean {
  return answer.is === "recorded" || statusOf(answer) === step.repeat?.status;
}
