/** Plans a request whose webhook never arrives. The clock then moves on, and the test's scheduled tasks run. */

import { spanText } from "../../../../core/span-text.ts";
import { inTurn, worded } from "../../../../model/run/trial-steps.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { isAboutCall, triggersWebhook } from "../../columns/races/event-trials.ts";
import { mayBeEvent } from "../../columns/races/possible-events.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { join, laterThan } from "../../journey-route.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan } from "./bound-plan.ts";
import { effectsOf, stateInWords } from "./step-effects.ts";

export async function lostWebhookPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, all } = route;
  const event = laterThan(route).find(
    (one) => triggersWebhook(request, one) || (mayBeEvent(one, all) && isAboutCall(request, one)),
  );
  const waiting = (event ? effectsOf(route, event).cellChanges : []).find(({ place }) =>
    request.changes.some((one) => one.place === place),
  );
  if (event === undefined || waiting === undefined) return [];
  const { place, column, from } = waiting;
  const words = `without ${event.route}, ${stateInWords(waiting, from)} even after ${spanText(AGES_MS.job)}, and the provider is not asked`;
  // An update lists only its changed cells. So the row still waits unless the column gets a later value.
  const isWritten = request.changes.some((one) => one.place === place && (one.cells[column] ?? null) === from);
  const limit = isWritten
    ? { effects: [{ place, cells: { [column]: from } }], most: 0 }
    : { effects: [{ place, column }], least: 1 };
  const plan = boundPlan(route, request, { kind: "lostWebhook", ...limit, words });
  const tasks = all.filter((one) => one.isScheduled && one.answer !== "untested");
  const scheduled = [...new Map(tasks.map((one) => [one.route, one])).values()];
  const steps = [
    ...inTurn([request.name]),
    { do: "deliver", members: [], agedMs: AGES_MS.job } as const,
    ...inTurn(scheduled.map((one) => join(route, one))),
  ];
  // Providers retry a webhook for days, so many correct services rely on it.
  return [{ ...plan, steps, ...worded([`${request.name} without its webhook`]), byDefault: "note" }];
}
