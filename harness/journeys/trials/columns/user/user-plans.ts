/**
 * Plans the trials that reuse an idempotency key with another user's credentials,
 * or with a second credential of the same user.
 */

import { snakeCased } from "../../../../core/snake-cased.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { SECOND_CREDENTIAL } from "../../../../model/run/key-use.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Baseline, Start } from "../../../play/baselines/baselines.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { storesOwnerOfBoth } from "../../experiments/requests/credential-rows.ts";
import { areOfOneUser } from "../../experiments/requests/credentials.ts";
import { effectAlone, UNAUTHORIZED } from "../../experiments/requests/lone-effect.ts";
import { AFTER_SIGN_IN, areIssuedToOneOwner, secondCredential } from "../../experiments/requests/second-credential.ts";
import {
  asOtherUsers,
  copyOf,
  type OfOtherUser,
  withCredentialsOf,
  withKey,
  withNewKey,
} from "../../experiments/requests/variants.ts";
import { type JourneyRoute, join, laterThan } from "../../journey-route.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { afterFirst, type SecondUser, secondUser } from "./second-user.ts";

const ONE_USER =
  "the test has one user. Let a second user send the request, or add a sign-up that returns a credential";
const UNCLEAR = "the other credentials of the test may be those of the same user. Add a sign-up";
const SIGNED_OUT = "the other user gets 401. Sign in both users before the request";
const REFUSED = "the request is refused for each other user. Let a second user send the request";
const OWNER = /^(user|account|owner|customer|merchant|tenant)(_id)?$|^created_by/;

/** Plans trials in which another user sends the same idempotency key. */
export async function otherUserPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, plays } = route;
  const { name } = request;
  const others = (await othersOf(route)).filter(({ isSameUser }) => !isSameUser);
  const plans: TrialPlan[] = [];
  let wouldRun = false;
  for (const { other, effect, isSameUser } of others.filter((one) => one.effect !== "unknown-user")) {
    // Credentials with the same effect may be those of the same user, who rightly gets a replay.
    const isUnclear = effect === "same" && isSameUser === undefined;
    if (effect !== "same" || (await takesEffect(route, isUnclear ? other : withNewKey({ ...request, ...other }, 1)))) {
      plans.push(await planOf(route, [name], other));
      wouldRun ||= effect !== "refused";
    }
    if (effect === "other" && (await takesEffect(route, other))) plans.push(retryPlan(name, join(route, other)));
  }
  const later = others.some(({ effect }) => effect === "other")
    ? []
    : others.filter(({ effect }) => effect === "unknown-user");
  // Skip routes that keep state in process memory, because restoring a later checkpoint would not bring that state back.
  for (const { other } of plays.losesMemory ? [] : later) {
    const found = await laterUserPlan(route, other);
    if (found === undefined) continue;
    plans.push(found.plan);
    wouldRun ||= found.wouldRun;
    break;
  }
  if (wouldRun) return plans;
  // Create a second user with their own data, such as a filled cart.
  // With an empty cart, the service may refuse the request before it looks at the idempotency key.
  const { second, unplayed } = await secondUser(route);
  if (second) return [...plans, ...(await secondUserPlans(route, second, plans.length > 0))];
  const lackOfUser = later.length > 0 ? SIGNED_OUT : others.length > 0 ? UNCLEAR : ONE_USER;
  const lack = plans.length > 0 ? REFUSED : lackOfUser;
  const why = typeof unplayed === "object" && plans.length === 0 ? REFUSED : (unplayed ?? lack);
  noteUnplayed(route, "user", "its key from another user whose request would run", why);
  return plans;
}

/**
 * Plans the second user's trials. `hasCopy` is true if another trial already sends the recorded payload as another
 * user.
 */
async function secondUserPlans(route: JourneyRoute, { sent, rival, start, joinCopy }: SecondUser, hasCopy: boolean) {
  const { request } = route;
  const { name, key = "" } = request;
  const own = { ...withKey(sent, "", key), name: `${name} as the user of a setup with their own data` };
  const second = joinCopy(own);
  const plans = [await planOf(route, [name], own, start, rival)];
  if ((await afterFirst(route, second, start)) === "runs") plans.push(retryPlan(name, second, start));
  const copy = copyOf(request, "as the user of a setup", withCredentialsOf(sent, request.request));
  if (copy.request.body === own.request.body && copy.request.path === own.request.path) return plans;
  const control = await afterFirst(route, join(route, withNewKey({ ...request, ...copy }, 1)), start);
  if (control === "nothing" || (control === "refused" && hasCopy)) return plans;
  joinCopy(copy);
  return [...plans, await planOf(route, [name], copy, start)];
}

/**
 * Plans a retry after a new sign-in or with another API key.
 * An idempotency key belongs to the user, so that retry must not execute again.
 */
export async function secondCredentialPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { name } = route.request;
  const recorded = (await othersOf(route)).find(({ isSameUser, effect }) => isSameUser && effect === "same");
  if (recorded !== undefined) {
    const second = join(route, copyOf(route.request, SECOND_CREDENTIAL, recorded.other.request));
    return [sequenceTrial("repeat", [name, second], { expects: [[name]] })];
  }
  const { second, unplayed } = await secondCredential(route);
  if (unplayed) noteUnplayed(route, "retry", `${name} ${SECOND_CREDENTIAL}`, unplayed);
  return second ? [sequenceTrial("repeat", [join(route, second)], { story: AFTER_SIGN_IN, expects: [[]] })] : [];
}

/** Tries the request with other credentials from the recording. `isSameUser` is undefined if their owner is unknown. */
async function othersOf(route: JourneyRoute) {
  const { request, all } = route;
  const others = [];
  for (const other of asOtherUsers(request, all)) {
    const isKnown =
      areOfOneUser(request, other.donor, all) ?? ((await areIssuedToOneOwner(route, other.donor)) || undefined);
    others.push({ other, effect: await effectAlone(route, other), isKnown });
  }
  const showsUser = others.some(({ effect }) => effect === "other") || storesOwner(route);
  return others.map(({ other, effect, isKnown }) => {
    const isShown = effect === "same" && (showsUser || storesOwnerOfBoth(request, other.donor, route.run.records));
    return { other, effect, isSameUser: isKnown ?? (isShown || undefined) };
  });
}

/** Whether the request stores an owner, such as `user_id`, that can only come from its credentials. */
function storesOwner({ request, run: { records } }: JourneyRoute): boolean {
  const fields = [...fieldsOf(request.request).keys()].map((pointer) => snakeCased(pointer.slice(1)));
  if (request.route.includes(":id") || fields.some((field) => OWNER.test(field) || field.endsWith("_id"))) return false;
  const rows = request.changes.filter(({ kind, place }) => kind === "insert" && !records.includes(place));
  return rows.some(({ cells }) => Object.keys(cells).some((column) => OWNER.test(snakeCased(column))));
}

/** Whether `other` has an effect of its own when it is sent after the recorded request. */
async function takesEffect(route: JourneyRoute, other: FixedRequest): Promise<boolean> {
  const { trial } = await route.baselines.of([route.name, join(route, other)]);
  return route.run.judge.runsAgain(route.run.record(), trial);
}

/**
 * Plans a trial in which another user reuses the key.
 * If that causes outgoing calls, an extra baseline with a fresh key shows how many calls to expect.
 */
async function planOf(
  route: JourneyRoute,
  first: readonly string[],
  other: FixedRequest,
  from: Start = {},
  withOwnKey?: string,
) {
  const sent = [...first, join(route, other)];
  const expects = [first, sent];
  if (route.request.changes.some(({ kind }) => kind === "call")) {
    const [before, both] = [await route.baselines.of(first, from), await route.baselines.of(sent, from)];
    const callsIn = ({ points }: Baseline) =>
      points.filter(({ at }) => at.kind === "call" || at.kind === "lookup").length;
    if (callsIn(both) > callsIn(before))
      expects.push([...first, withOwnKey ?? join(route, withNewKey({ ...route.request, ...other }, 1))]);
  }
  return sequenceTrial("variation", sent, { ...from, expects });
}

/**
 * Plans a retry by the second user.
 * A service may store keys for each user, and still look up the saved response by the key alone.
 */
function retryPlan(first: string, second: string, from: Start = {}): TrialPlan {
  return sequenceTrial("variation", [first, second, second], { ...from, expects: [[first], [first, second]] });
}

/** Plans key reuse by a user who signs in later in the test. The trial starts after a recorded request of that user. */
async function laterUserPlan(route: JourneyRoute, other: OfOtherUser) {
  const { request, checkpoints, baselines, comparison } = route;
  if (!laterThan(route).includes(other.donor)) return undefined;
  const from = { story: `after ${other.donor.name}`, start: { after: other.donor.name } };
  checkpoints.set(from.story, other.donor.after);
  const withFreshKey = (one: FixedRequest) => baselines.of([join(route, withNewKey({ ...request, ...one }, 1))], from);
  const [ours, theirs] = [await withFreshKey(request), await withFreshKey(other)];
  if (theirs.trial.end.responses[0]?.status === UNAUTHORIZED) return undefined;
  const isNamed = areOfOneUser(request, other.donor, route.all) === false;
  // Only a different effect proves a different user, because a second session of the same user would write the same rows.
  const differs = ours.play.open.length === 0 && !comparison.isEqual(ours.trial.end.changes, theirs.trial.end.changes);
  const wouldRun = theirs.play.open.length === 0;
  return differs || (isNamed && !wouldRun) ? { plan: await planOf(route, [], other, from), wouldRun } : undefined;
}
