/** Races and reorders pairs of recorded requests. The pairs are chosen by the rows that both requests read and write. */

import { fieldsOf } from "../../actions/request/exact-request.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import {
  afterFirstEffect,
  burstTrials,
  type Handler,
  heldTrials,
  sequenceTrial,
  twoJobTrials,
} from "../plans/route-plans.ts";
import type { FixedRequest } from "../play/play.ts";
import { changedRows, holds } from "../play/state/checkpoint.ts";
import { isSealed, NO_SIGNER } from "../record/identity/signers.ts";
import type { JourneyRequest } from "../record/journey-requests.ts";
import { type JourneyRoute, join, laterThan, type Phase } from "./journey-route.ts";
import { type Extent, handlerOf, tryAll, tryHolds } from "./own-trials.ts";
import { nameOneRow } from "./requests/named-rows.ts";
import { aimedRivalsOf, ownRivalsOf } from "./requests/rivals.ts";
import { isRefusedForSession } from "./requests/used-sessions.ts";

/**
 * Limits the race partners of a route for each selection method,
 * so that the number of trials grows linearly with the routes.
 */
const PARTNERS_MAX = { quick: 3, whole: 8 };
/** The minimum length of a value that counts as an id. A shorter one could appear in the stores by chance. */
const ID_CHARACTERS_MIN = 12;

const NO_RIVAL = "the test has no rival for it. Add a second user, or another request on the same object";

const rowsByRequest = new WeakMap<JourneyRequest, ReadonlySet<string>>();

export const tryPairs: Phase = async (route, extent, routes) => {
  const { request } = route;
  const most = PARTNERS_MAX[extent.isQuick ? "quick" : "whole"];
  const isTested = (one: JourneyRequest): boolean =>
    one.answer !== "untested" &&
    !routes.some((other) => other.request.shape === one.shape && other.run.facts.notTested);
  if (!isTested(request))
    return route.run.noteGap("races", "limit", "another request of this route differs from its recording");
  // The report turns this mark into "not tested" if the route may race, and no other route has raced with it either.
  route.run.noteGap(
    "races",
    "impossible",
    route.run.facts.mayRace ? NO_RIVAL : "it reads nothing, and only inserts rows",
  );
  if (isSealed(request))
    route.run.noteGap("races", "partial", `it did not race a second one of its kind: ${NO_SIGNER}`);
  const later = laterThan(route).filter(
    (one, at, all) => all.findIndex(({ shape }) => shape === one.shape) === at && isTested(one),
  );
  const near = later
    .filter((one) => conflictScore(request, one) > 0)
    .sort((one, other) => conflictScore(request, other) - conflictScore(request, one));
  for (const other of near.slice(0, most)) {
    if (triggersWebhook(request, other)) await tryEarlyEvent(route, join(route, other), extent);
    else if ((await tryRace(route, other, extent)) && request.onceBy === "event") await tryLateEvent(route, other);
  }
  // Pick race partners from the whole recording, including the routes that `--route` and `--shard` exclude.
  for (const other of aimedRivalsOf(route, isTested).slice(0, most)) await tryRace(route, other, extent);
  for (const rival of await ownRivalsOf(route)) await tryRace(route, rival, extent, true);
};

export function sharesRow(one: JourneyRequest, other: JourneyRequest): boolean {
  return [...rowsOf(one)].some((row) => rowsOf(other).has(row));
}

/**
 * Races the route's request with another one. Returns false if the other one cannot succeed from this checkpoint.
 * If both requests run the same code, only one of them needs to be paused.
 */
async function tryRace(
  route: JourneyRoute,
  request: FixedRequest,
  extent: Extent,
  runsSameCode = false,
): Promise<boolean> {
  const { run } = route;
  const { plays, name } = run;
  const other = join(route, request);
  const alone = await plays.of([other]);
  const works = alone.play.open.length === 0 && alone.trial.end.changes.length > 0;
  const ours = await handlerOf(run, name);
  const afterEffect = afterFirstEffect(withoutJob(ours).points);
  const mayEnableOther = !runsSameCode && (afterEffect.length > 0 || plays.main.onceBy === "event");
  if (!works && !mayEnableOther) return false;
  const both = await plays.of([name, other]);
  if (!works && both.play.open.length > 0) return false;
  const reversed = await plays.of([other, name]);
  if (works && reversed.play.open.length > 0 && (await isRefusedForSession(route, [name, other]))) return false;
  const theirs = { member: other, points: works ? alone.points : both.points };
  const holds = heldTrials(withoutJob(ours), theirs, extent.isQuick).filter(
    ({ steps: [step] }) => works || afterEffect.some(({ at }) => step?.do === "overtake" && step.at === at),
  );
  await tryHolds(run, holds, ours, extent);
  if (works && !runsSameCode) await tryHolds(run, heldTrials(withoutJob(theirs), ours, extent.isQuick), theirs, extent);
  if (works) await tryHolds(run, twoJobTrials(ours, theirs, extent.isQuick), ours, extent);
  if (works && !runsSameCode) await tryHolds(run, twoJobTrials(theirs, ours, extent.isQuick), theirs, extent);
  if (works && !ours.points.some(({ at }) => at.statement && at.kind === "write"))
    await tryAll(run, burstTrials(ours, other));
  return true;
}

/**
 * Delivers a provider's webhook early: after the outgoing call that triggers it,
 * while the calling request is still running.
 */
async function tryEarlyEvent({ run }: JourneyRoute, event: string, extent: Extent): Promise<void> {
  const { plays, name } = run;
  const both = await plays.of([name, event]);
  if (both.play.open.length > 0) return;
  const { points } = await handlerOf(run, name);
  const ours = { member: name, points: points.slice(points.findIndex(({ at }) => at.kind === "call")) };
  const holds = heldTrials(ours, { member: event, points: both.points }, extent.isQuick);
  await tryHolds(
    run,
    holds.map((plan) => ({ ...plan, kind: "early", expects: [[name, event]] })),
    ours,
    extent,
  );
}

/** Delivers a webhook out of order, after the request or event that followed it in the recording. */
async function tryLateEvent({ run }: JourneyRoute, other: JourneyRequest): Promise<void> {
  const alone = await run.plays.of([other.name]);
  if (other.onceBy !== "event" && (alone.play.open.length > 0 || alone.trial.end.changes.length === 0)) return;
  await run.try(sequenceTrial("order", [other.name, run.name], { expects: [[run.name, other.name]] }));
}

/**
 * Whether the webhook `event` is about this request's outgoing call:
 * it contains an id that first appeared during the request.
 */
export function triggersWebhook(request: JourneyRequest, event: JourneyRequest): boolean {
  if (event.onceBy !== "event" || !request.changes.some(({ kind }) => kind === "call")) return false;
  const isNew = (value: string) =>
    value.length >= ID_CHARACTERS_MIN && holds(request.after, value) && !holds(request.before, value);
  return [...fieldsOf(event.request).values()].some(isNew);
}

/**
 * Scores how likely two requests are to conflict, from 0 to 4.
 * A webhook or a retry that wrote nothing in the recording still scores, because it may write if it arrives earlier.
 */
function conflictScore(one: JourneyRequest, other: JourneyRequest): number {
  if (triggersWebhook(one, other)) return 4;
  if (other.changes.length === 0) return other.onceBy === "event" || other.route === one.route ? 2 : 0;
  if (sharesRow(one, other)) return 3;
  const isRead = (writer: JourneyRequest, reader: JourneyRequest) =>
    writer.changes.some(({ place }) => reader.reads.includes(baseNameOf(place)));
  const readEachOther = isRead(one, other) && isRead(other, one);
  const areEvents = one.onceBy === "event" && other.onceBy === "event";
  return readEachOther || areEvents || nameOneRow(one, other) ? 1 : 0;
}

function rowsOf(request: JourneyRequest): ReadonlySet<string> {
  const isChanged = (place: string): boolean => request.changes.some((one) => one.place === place);
  const rows =
    rowsByRequest.get(request) ??
    new Set(
      changedRows(request.before, request.settled).flatMap(({ place, id }) =>
        isChanged(place) ? `${place} ${id}` : [],
      ),
    );
  rowsByRequest.set(request, rows);
  return rows;
}

function withoutJob({ member, points }: Handler): Handler {
  return { member, points: points.filter(({ at }) => !at.isLate) };
}
