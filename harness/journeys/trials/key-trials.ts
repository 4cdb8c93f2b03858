/** The trials of a request that promises to count once: a late repeat, and its key on other requests. */

import { onceFor } from "../../core/once-for.ts";
import type { FixedRequest } from "../play/play.ts";
import type { RouteRun } from "../play/route-run.ts";
import { type JourneyRoute, join, laterThan, type Phase } from "./journey-route.ts";
import { sharesRow } from "./pair-trials.ts";
import { sequenceTrial } from "./plans/route-plans.ts";
import { asOtherUsers, type OfOtherUser, withNewKey, withOtherFields, withUsedKeys } from "./requests/variants.ts";

/** A long suite has hundreds of later requests. */
const LATE_REPEATS_MAX = { quick: 4, whole: 20 };
const UNAUTHORIZED = 401;
const NO_OWN_KEY = "the client chooses no key";
const ONE_USER = "the test has one user. Let a second user send the request";

type Effect = "unknown-user" | "refused" | "same" | "other";

/** The repeat comes after the request's own jobs, after later requests, and at the end of the journey. */
export const tryLateRepeats: Phase = async (route, { isQuick }) => {
  const { request, run } = route;
  // A later checkpoint lacks what the process has remembered.
  if (request.onceBy === undefined || run.plays.restoring.restarts) return;
  const later = laterThan(route).filter(({ changes }) => changes.length > 0);
  const near = later
    .filter((one) => !isQuick || sharesRow(request, one))
    .slice(0, LATE_REPEATS_MAX[isQuick ? "quick" : "whole"]);
  for (const { name, after } of new Set([request, ...near, ...later.slice(-1)])) {
    const story = `after ${name}`;
    run.plays.checkpoints.set(story, after);
    const words = `${request.name} again, ${name === request.name ? "when its work had ended" : `later than ${name}`}`;
    await run.try(sequenceTrial("repeat", [request.name], { story, start: { after: name }, expects: [[]], words }));
  }
};

export const tryOtherPayloads: Phase = async (route) => {
  const { request, run, contract } = route;
  if (!hasOwnKey(route)) return run.noteGap("payload", "impossible", NO_OWN_KEY);
  const { name } = request;
  const kind = contract?.fingerprint === "none" ? "repeat" : "variation";
  const others = withOtherFields(request);
  const untried: string[] = [];
  let hasTrial = false;
  for (const one of others) {
    const other = join(route, one);
    const effect = await effectAlone(route, other);
    // A key in a field may be unique only together with another field.
    const expects = request.onceBy === "header" ? [[name]] : [[name], [name, other]];
    if (effect === "other") await run.try(sequenceTrial(kind, [name, other], { expects }));
    else if (effect !== "same") untried.push(one.otherField ?? "");
    hasTrial ||= effect === "other";
  }
  if (kind === "repeat") run.noteGap("payload", "limit", "the contract does not compare payloads");
  else if (untried.length > 0)
    run.noteGap(
      "payload",
      hasTrial ? "partial" : "limit",
      `no other valid value was found for ${untried.join(", ")}. Let the test send one`,
    );
  else if (!hasTrial) run.noteGap("payload", "impossible", "no field changes the effect");
};

export const tryUsedKeys: Phase = async (route) => {
  const { request, run, all } = route;
  if (!hasOwnKey(route) || isShared(route, "caller") || isShared(route, "endpoint")) return;
  for (const other of withUsedKeys(request, all).map((one) => join(route, one)))
    await run.try(sequenceTrial("variation", [other], { expects: [[], [other]] }));
};

export async function tryOtherUsers(route: JourneyRoute): Promise<void> {
  const { request, run, all } = route;
  if (!hasOwnKey(route)) return run.noteGap("user", "impossible", NO_OWN_KEY);
  if (isShared(route, "caller")) return run.noteGap("user", "limit", "the contract lets users share their keys");
  const { name } = request;
  const others = asOtherUsers(request, all);
  if (others.length === 0) return run.noteGap("user", "limit", ONE_USER);
  const effects: Effect[] = [];
  for (const other of others.map((one) => join(route, one))) {
    effects.push(await effectAlone(route, other));
    // With the same effect, it is another session of the same user.
    if (effects.at(-1) !== "same")
      await run.try(sequenceTrial("variation", [name, other], { expects: [[name], [name, other]] }));
  }
  if (effects.every((effect) => effect === "same")) return run.noteGap("user", "limit", ONE_USER);
  if (effects.includes("other") || !effects.includes("unknown-user")) return;
  for (const other of others.filter((_, at) => effects[at] === "unknown-user"))
    if (await tryLaterUser(route, other)) return;
  if (!effects.includes("refused"))
    run.noteGap("user", "limit", "the other user gets 401. Sign in both users before the request");
}

/** Its client chooses the key, and may change the request. */
function hasOwnKey({ request }: JourneyRoute): boolean {
  return request.key !== undefined && !request.isSigned && (request.onceBy === "header" || request.onceBy === "field");
}

/** The contract lets such a request get the first response. */
function isShared({ contract }: JourneyRoute, dimension: "caller" | "endpoint"): boolean {
  const promised = contract?.scope[dimension];
  return Array.isArray(promised) && promised.includes("shared");
}

/** The test signs this user in only later, so the key comes then. False: it stays untried. */
async function tryLaterUser(route: JourneyRoute, other: OfOtherUser): Promise<boolean> {
  const { request, run } = route;
  const { plays } = run;
  // A later checkpoint lacks what the process has remembered.
  if (plays.restoring.restarts || !laterThan(route).includes(other.donor)) return false;
  const from = { story: `after ${other.donor.name}`, start: { after: other.donor.name } };
  plays.checkpoints.set(from.story, other.donor.after);
  const withFreshKey = (one: FixedRequest) => plays.of([join(route, withNewKey({ ...request, ...one }, 1))], from);
  const [ours, theirs] = [await withFreshKey(request), await withFreshKey(other)];
  // Another session of the same user has the same effect.
  const isSameUser = plays.isEqual(ours.trial.end.changes, theirs.trial.end.changes);
  if (theirs.play.open.length > 0) return theirs.trial.end.responses[0]?.status !== UNAUTHORIZED;
  if (ours.play.open.length > 0) return false;
  if (isSameUser) return true;
  await run.try(sequenceTrial("variation", [other.name], { ...from, expects: [[], [other.name]] }));
  return true;
}

const knownEffects = onceFor((_: RouteRun) => new Map<string, Effect>());

/** Compared with the recorded request. Plays it only the first time. */
export async function effectAlone({ run }: JourneyRoute, member: string): Promise<Effect> {
  const effect = knownEffects(run).get(member) ?? (await playedAlone(run, member));
  knownEffects(run).set(member, effect);
  return effect;
}

async function playedAlone(run: RouteRun, member: string): Promise<Effect> {
  const { plays } = run;
  const play = await plays.send(sequenceTrial("clean", [member]), (one) => one.send([member], 0));
  await plays.lookBeforeJobs(play);
  if (play.open.length > 0) return play.end.responses[0]?.status === UNAUTHORIZED ? "unknown-user" : "refused";
  return play.end.changes.length > 0 && run.judge.hasOtherEffect(run.record(), play.record()) ? "other" : "same";
}
