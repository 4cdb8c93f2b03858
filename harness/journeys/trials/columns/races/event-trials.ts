/**
 * Delivers webhooks too early or too late.
 * It also tests races with requests that wrote nothing in the test, because they may write if they arrive earlier.
 */

import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { type PlannedTrial, toPlay } from "../../../plans/planned-trial.ts";
import { heldTrials, sequenceTrial } from "../../../plans/route-plans.ts";
import { holds, tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { nameOneRow } from "../../experiments/requests/named-rows.ts";
import { sharesRow } from "../../experiments/requests/shared-rows.ts";
import { hasWorked } from "../../experiments/rivals/probe.ts";
import type { Extent } from "../../journey-route.ts";
import { type JourneyRoute, join, laterThan } from "../../journey-route.ts";
import { handlerOf, tryHolds } from "../try-plans.ts";
import { mayBeEvent, tryAsEvent } from "./possible-events.ts";
import { tryBetweenCommits, tryRace } from "./race.ts";

/** Limits the later requests for one route, so that the number of trials grows linearly with the routes. */
const PARTNERS_MAX = { quick: 12, whole: 40 };
/** The minimum length of a value that counts as an id. A shorter one could appear in the stores by chance. */
const ID_CHARACTERS_MIN = 12;

export async function tryOtherOrders(route: JourneyRoute, extent: Extent, isTested: (one: JourneyRequest) => boolean) {
  const { request, baselines, name } = route;
  const near = laterThan(route)
    .filter((one, at, all) => all.findIndex(({ shape }) => shape === one.shape) === at && isTested(one))
    .filter((one) => triggersWebhook(request, one) || mayComeInOtherOrder(route, one));
  for (const other of bounded(route, near, extent)) {
    if (triggersWebhook(request, other)) await tryEarlyEvent(route, join(route, other), extent);
    else {
      const rivals = { anchor: name, rival: join(route, other), start: {} };
      const works = hasWorked(await baselines.of([other.name]));
      if (!works && (await baselines.of([name, other.name])).play.open.length > 0) continue;
      if (isIdle(other)) await (works ? tryRace : tryBetweenCommits)(route, rivals, extent);
      if (request.onceBy === "event") await tryLateEvent(route, other);
    }
  }
  await tryPossibleEvents(route, extent, isTested);
}

async function tryPossibleEvents(route: JourneyRoute, extent: Extent, isTested: (one: JourneyRequest) => boolean) {
  const { request, all, baselines } = route;
  const mayBeLate = mayBeEvent(request, all);
  // Requests to two different routes count as two events only if both have an event id.
  // Otherwise they are more likely ordinary requests of one client.
  const isOtherEvent = (one: JourneyRequest): boolean =>
    mayBeEvent(one, all) && (one.route === request.route || Boolean(one.key && request.key));
  // A webhook about an outgoing call may also arrive late, after the user's next request.
  const isReport = mayBeLate && all.some((one) => reportsCall(one, request));
  const isPeer = (one: JourneyRequest): boolean =>
    mayBeLate && sharesRow(request, one) && (isReport || isOtherEvent(one));
  const others = laterThan(route).filter(
    (one) => (isPeer(one) || (mayBeEvent(one, all) && isAboutCall(request, one))) && isTested(one),
  );
  for (const other of bounded(route, others, extent)) {
    const name = join(route, other);
    if (!isPeer(other)) {
      const { plans = [] } = (await earlyPlans(route, name, extent)) ?? {};
      await tryAsEvent(route, other, toPlay(plans), `before ${request.route} has ended`);
    } else if ((await baselines.of([name])).play.open.length === 0)
      await tryAsEvent(route, request, [latePlan(route, name)], `after ${name}`);
  }
}

export { sharesRow };

/**
 * Delivers a provider's webhook early: after the outgoing call that triggers it,
 * while the calling request is still running.
 */
async function tryEarlyEvent(route: JourneyRoute, event: string, extent: Extent): Promise<void> {
  const early = await earlyPlans(route, event, extent);
  if (early) await tryHolds(route.run, early.plans, early.ours, extent);
}

async function earlyPlans({ run, name, baselines }: JourneyRoute, event: string, extent: Extent) {
  const both = await baselines.of([name, event]);
  if (both.play.open.length > 0) return undefined;
  const { points } = await handlerOf(run, name);
  const ours = { member: name, points: points.slice(points.findIndex(({ at }) => at.kind === "call")) };
  const holds = heldTrials(ours, { member: event, points: both.points }, extent.isQuick);
  return { ours, plans: holds.map((plan): PlannedTrial => ({ ...plan, kind: "early", expects: [[name, event]] })) };
}

/** Delivers a webhook out of order, after the request or event that followed it in the recording. */
async function tryLateEvent(route: JourneyRoute, other: JourneyRequest): Promise<void> {
  const alone = await route.baselines.of([other.name]);
  if (other.onceBy !== "event" && (alone.play.open.length > 0 || alone.trial.end.changes.length === 0)) return;
  await route.run.try(latePlan(route, other.name));
}

function latePlan({ run }: JourneyRoute, other: string): TrialPlan {
  return sequenceTrial("order", [other, run.name], { expects: [[run.name, other]] });
}

/**
 * Whether the webhook `event` is about this request's outgoing call:
 * it contains an id that first appeared during the request.
 */
export function triggersWebhook(request: JourneyRequest, event: JourneyRequest): boolean {
  return event.onceBy === "event" && isAboutCall(request, event);
}

export function isAboutCall(request: JourneyRequest, event: JourneyRequest): boolean {
  return idsOfCall(request, event).length > 0;
}

/**
 * Whether `event` looks like a provider's webhook about an outgoing call of `request`. It must mention an id that
 * `request` has stored. If that id is a primary key, which clients use too, the webhook must also have an event id.
 */
function reportsCall(request: JourneyRequest, event: JourneyRequest): boolean {
  const isRowId = (value: string): boolean => [...tablesIn(request.after).values()].some(({ rows }) => rows.has(value));
  return idsOfCall(request, event).some((value) => event.key !== undefined || !isRowId(value));
}

function idsOfCall(request: JourneyRequest, event: JourneyRequest): readonly string[] {
  if (!request.changes.some(({ kind }) => kind === "call")) return [];
  const isNew = (value: string) =>
    value.length >= ID_CHARACTERS_MIN && holds(request.after, value) && !holds(request.before, value);
  return [...fieldsOf(event.request).values()].filter(isNew);
}

/** A webhook or a retry that wrote nothing in the recording may write if it arrives earlier. */
function mayComeInOtherOrder({ request }: JourneyRoute, other: JourneyRequest): boolean {
  if (other.changes.length === 0) return other.onceBy === "event" || other.route === request.route;
  if (!isIdle(other) && request.onceBy !== "event") return false;
  const isRead = (writer: JourneyRequest, { reads }: JourneyRequest) =>
    writer.changes.some(({ place }) => reads.includes(baseNameOf(place)));
  const areEvents = request.onceBy === "event" && other.onceBy === "event";
  return (
    areEvents ||
    sharesRow(request, other) ||
    nameOneRow(request, other) ||
    (isRead(request, other) && isRead(other, request))
  );
}

function isIdle({ changes, response }: JourneyRequest): boolean {
  return changes.length === 0 || response.status >= 400;
}

function bounded({ run }: JourneyRoute, others: readonly JourneyRequest[], { isQuick }: Extent) {
  return run.candidates.cut(others, {
    situation: "races",
    most: PARTNERS_MAX[isQuick ? "quick" : "whole"],
    what: "other orders for a route",
    idOf: ({ name }) => `another order with ${name}`,
  });
}
