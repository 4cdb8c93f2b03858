/** Chooses the later requests that may repair a trial. A user who overwrites a wrong value only hides it. */
import type { Healer } from "../../play/follow-up/healing.ts";
import { isAboutCall } from "../columns/races/event-trials.ts";
import { mayBeEvent, senderQuestion } from "../columns/races/possible-events.ts";
import { ask, gapOf } from "../experiments/unpromised.ts";
import { type JourneyRoute, laterThan } from "../journey-route.ts";

/**
 * Lists the test's later requests that may repair wrong data after a fault, such as a webhook or a scheduled task. The
 * list has no limit, because a missed repair would fail a correct service. Requests that only look like a webhook or a
 * task come last, because the report must ask the user about a repair by such a request.
 */
export function laterRepairsOf(route: JourneyRoute): readonly Healer[] {
  const healers = laterThan(route).flatMap((one): Healer | [] => {
    if (one.onceBy === "event" || (one.isScheduled && !one.isOnlyNamedAsTask)) return one;
    const sender = one.isScheduled ? "scheduler" : "provider";
    if (sender === "provider" && !(mayBeEvent(one, route.all) && isAboutCall(route.request, one))) return [];
    const message = `after a fault or a race, ${route.request.route} leaves wrong data until ${one.route} comes`;
    return { ...one, doubt: gapOf(route, "errors", senderQuestion(route, one, sender, message)) };
  });
  return healers.sort((one, other) => Number("doubt" in one) - Number("doubt" in other));
}

/** The trials let the next run of a task finish its work. A name alone must not allow that. */
export function askAboutTask(route: JourneyRoute): void {
  const { request, run } = route;
  // A repeat that runs again has its own question.
  if (!request.isOnlyNamedAsTask || run.facts.repeat?.effect === "runs-again") return;
  const message = `only its name says that ${request.route} is a scheduled task, whose next run may finish its work`;
  ask(route, "errors", senderQuestion(route, request, "scheduler", message));
}
