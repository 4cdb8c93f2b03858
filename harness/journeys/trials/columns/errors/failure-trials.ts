/**
 * Trials for failures that services handle specially: deadlocks, 429s, declined payments, client disconnects,
 * and long outages.
 */

import { grouped } from "../../../../core/grouped.ts";
import { routeAt } from "../../../../model/run/outbound.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import type { HandlerPoint } from "../../../../model/run/trial-plan.ts";
import { PRICE } from "../../../../model/text/amounts.ts";
import { faultTrial, loopRuleOf, type ObservedStep } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import type { Played } from "../../../play/trial-player.ts";
import {
  hasClientKey,
  noteCheck,
  noteLife,
  noteQuestion,
  promisesOf,
  settingsOf,
} from "../../experiments/life/key-life.ts";
import { ask, wrongPlayOf } from "../../experiments/unpromised.ts";
import type { Extent, JourneyRoute, Phase } from "../../journey-route.ts";
import { claimedPoint } from "../lease/lease-length.ts";
import { handlerOf, tryAll, withoutTriedJobs } from "../try-plans.ts";
import { deadlockTrials } from "./candidates.ts";

const ACCEPTED = 202;
const PAYMENT = /charge|pay|capture|debit|transfer|refund|authori[sz]|withdraw/i;
const NOTICE = /mail|sms|message|notif|event|hook|receipt|track/i;

export const tryDeadlocks: Phase = async ({ run }, extent) =>
  tryAll(run, withoutTriedJobs(deadlockTrials(await handlerOf(run, run.name)), extent));

export const tryThrottles: Phase = async (route, extent) => {
  const calls = await callsOf(route, { ...extent, triesJob: true });
  const plans = calls.map((at) => faultTrial(route.name, { id: "call-failed", form: "throttle", at }));
  await tryAll(route.run, withoutTriedJobs(plans, extent));
};

export const tryDeclines: Phase = async (route, extent) => {
  const { run, request, baselines } = route;
  if (request.onceBy === undefined || request.onceBy === "event") return;
  const { changes } = (await baselines.of([run.name])).trial.end;
  const { required = [], optional = [] } = run.facts.callRules ?? {};
  const awaited = (await callsOf(route, extent)).filter(({ isLate }) => !isLate);
  const booked = run.judge.bookingsIn(run.record(), changes).filter(({ cells = {} }) => Object.keys(cells).length > 0);
  const hasAmount = ({ place }: HandlerPoint): boolean => booked.some((one) => one.place === place);
  const isMessage = ({ place }: HandlerPoint): boolean => run.facts.evidence?.messages?.includes(place) === true;
  const effects = awaited.filter((call) => changes.some(({ place }) => place === call.place));
  const candidates = effects.filter((call) => hasAmount(call) || !isMessage(call));
  // Find the call that takes the payment, by its name or by its amount. The route can fail if the service mishandles a
  // decline of that call. The other calls may not be payments. So if the service mishandles a decline of one of them,
  // the run only asks the user, unless the target file lists that call as `required`.
  const at =
    awaited.find(({ place }) => changes.some((one) => one.place === place && isPayment(one))) ??
    candidates.filter(hasAmount).find(({ place }) => required.includes(place));
  for (const [call] of grouped(candidates, ({ place }) => place).values())
    if (call.place !== at?.place && !optional.includes(call.place))
      await tryOtherDecline(route, call, at === undefined && hasAmount(call));
  if (at === undefined) return;
  const promised = String(settingsOf(route).afterDecline ?? promisesOf(route)?.stored.declined ?? "undocumented");
  const strict = promised === "stored" && ({ isStrict: true } as const);
  const played = await run.try(faultTrial(run.name, { id: "call-failed", form: "decline", at, ...strict }));
  if (played === null) return;
  const { responses } = played.play.end;
  const isCharged = await hasAllCalls(route, played.play, at);
  const statuses = new Set(responses.slice(1).map(({ status }) => status || "no response"));
  noteCheck(route, "declined-charge", { got: isCharged ? "runs" : [...statuses].join(" or ") });
  const isReversed = isCharged && responses[0]?.reading === "refusal" && hasClientKey(route);
  if (!isReversed || promised !== "undocumented" || !standInOf(route, at)?.facts.honoursKeys) return;
  noteLife(route, { retriedDecline: at.place });
  noteQuestion(route, "errors", "a retry after a decline is charged");
};

/**
 * Declines a call that may or may not be a payment. If it probably is not (`isLikely` is false), the service need not
 * expect a decline. A wrong result then counts only if the client was told of a success.
 */
async function tryOtherDecline(route: JourneyRoute, at: HandlerPoint, isLikely: boolean): Promise<void> {
  const { name, facts } = route.run;
  const plan = faultTrial(name, { id: "call-failed", form: "decline", at });
  const counts = ({ play }: Played): boolean => isLikely || play.end.responses[0]?.reading === "success";
  const wrong = await wrongPlayOf(route, plan, counts);
  if (wrong === undefined) return;
  if (facts.callRules?.required.includes(at.place)) return void (await route.run.try(plan));
  const call = routeAt(at.place);
  const lineOf = (rule: "required" | "optional"): string =>
    `dependencies.${call.dependency}.${rule}: ${JSON.stringify([...(standInOf(route, at)?.file[rule] ?? []), call.route])}`;
  const { review, play } = wrong;
  const data = review.places.length > 0 ? `, and leaves other data in ${review.places.join(", ")}` : "";
  ask(route, "errors", {
    name: `a decline of ${at.place}`,
    harms: ["lost"],
    message: `when ${at.place} is declined, ${facts.route} responds with ${play.end.responses[0]?.status || "nothing"}${data}. Does the request need that call?`,
    choices: [
      { when: "if the request needs it, to fail the run", line: lineOf("required") },
      { when: "if the request may go on without it", line: lineOf("optional") },
    ],
  });
}

export const tryDisconnects: Phase = async (route, extent) => {
  if (route.request.onceBy === undefined) return;
  const calls = await pointsOf(route, extent, ({ at }) => at.kind === "call" && !at.isLate);
  const chosen = [...new Set([...calls, (await claimedPoint(route)) ?? []].flat())];
  // A key that commits with its work can still be freed afterwards, because its client has left.
  if (chosen.length === 0 && hasClientKey(route)) {
    const writes = await pointsOf(route, extent, ({ at }) => !at.isLate && ["write", "commit"].includes(at.kind));
    chosen.push(...[writes.find(({ kind }) => kind === "commit") ?? writes[0] ?? []].flat());
  }
  const strict = promisesOf(route)?.levels["no-blind-reexecution"] === "must" && ({ isStrict: true } as const);
  for (const at of chosen)
    await route.run.try(faultTrial(route.name, { id: "response-lost", form: "disconnect", at, ...strict }));
};

/**
 * Keeps a provider down until the background job gives up. This needs a 202 response, which shows that the job is the
 * main work. If several routes share a job, each is tested, because they may handle the job's failure differently.
 */
export const tryOutages: Phase = async (route, extent) => {
  if (!hasClientKey(route) || route.request.response.status !== ACCEPTED) return;
  const [at] = await pointsOf(route, { ...extent, triesJob: true }, (one) => one.at.kind === "call" && !!one.at.isLate);
  if (at === undefined || standInOf(route, at)?.facts.atMostOnce) return;
  const { afterFailedJob } = settingsOf(route);
  const strict = afterFailedJob === "released" && ({ isStrict: true } as const);
  const played = await route.run.try(faultTrial(route.name, { id: "call-failed", form: "outage", at, ...strict }));
  if (afterFailedJob !== undefined || played?.play.end.deadJob?.isTold !== false) return;
  if (await hasAllCalls(route, played.play, at)) return;
  noteLife(route, { deadJob: at.place });
  noteQuestion(route, "errors", "a retry gets a success for a job that has given up");
};

async function pointsOf({ run }: JourneyRoute, { triesJob }: Extent, isWanted: (point: ObservedStep) => boolean) {
  const { points } = await handlerOf(run, run.name);
  const isReachable = ({ at }: ObservedStep) => at.statement && !at.isImplicit && (triesJob || !at.isLate);
  return points.filter((one) => isWanted(one) && isReachable(one) && !loopRuleOf(one, points)).map(({ at }) => at);
}

/** Lists the breakpoints at the request's outgoing HTTP calls. SMTP calls are left out. */
export async function callsOf(route: JourneyRoute, extent: Extent): Promise<readonly HandlerPoint[]> {
  return pointsOf(route, extent, ({ at }) => at.kind === "call" && standInOf(route, at)?.file.preset !== "smtp");
}

function standInOf({ service }: JourneyRoute, { place }: HandlerPoint) {
  const { dependencies, processor } = service.running;
  return dependencies?.mocks.find(({ name }) => name === routeAt(place).dependency) ?? processor?.mock;
}

function isPayment({ place, cells }: StateChange): boolean {
  return (
    !NOTICE.test(place) && (PAYMENT.test(routeAt(place).route) || Object.keys(cells).some((one) => PRICE.test(one)))
  );
}

async function hasAllCalls(route: JourneyRoute, { end }: Play, { place }: HandlerPoint): Promise<boolean> {
  const countIn = (all: readonly StateChange[]): number => all.filter((one) => one.place === place).length;
  return countIn(end.changes) >= countIn((await route.baselines.of([route.name])).trial.end.changes);
}
