/** Plans the trials that reuse an idempotency key with a different payload, object, or route. */

import { changed, fieldsOf, withReplaced } from "../../../../actions/request/exact-request.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { membersIn } from "../../../../plan/trials/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Start } from "../../../play/clean/clean-plays.ts";
import type { FixedRequest } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { furtherObjects, makerOf } from "../../experiments/requests/further-objects.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { nudged } from "../../experiments/requests/other-values.ts";
import { copyOf, haveOneUser, withCredentialsOf, withUsedKeys } from "../../experiments/requests/variants.ts";
import { isShared, type JourneyRoute, join, laterThan } from "../../journey-route.ts";

/** Limits the other recorded bodies to try, because a large test suite sends hundreds to one route. */
const BODIES_MAX = 3;

/**
 * Plans trials that reuse the idempotency key with one field changed,
 * or with another body that was recorded for the route.
 */
export async function payloadPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, contract } = route;
  const { name } = request;
  const kind = contract?.fingerprint === "none" ? "repeat" : "variation";
  const planOf = (one: FixedRequest, from: Start = {}): TrialPlan => {
    const sent = [name, join(route, one)];
    // A key in the body may be part of a composite key, so executing both requests is acceptable there.
    return sequenceTrial(kind, sent, { ...from, expects: request.onceBy === "header" ? [[name]] : [[name], sent] });
  };
  const plans = (await otherFieldsOf(route)).requests.map((one) => planOf(one));
  for (const { donor, other } of otherBodies(route)) {
    const effect = await effectAlone(route, other);
    if (effect === "other") plans.push(planOf(other));
    const isOfSameObject = donor.request.path === request.request.path;
    if (effect === "refused" && isOfSameObject && kind === "variation") plans.push(...inPlaceOf(route, donor, other));
  }
  // If a field holds the id of an object that the test created, create a second object to get another valid id.
  const untried = await untriedFields(route, plans);
  const id = untried.length > 0 ? makerOf(route)?.id : undefined;
  const otherField = untried.find((field) => id !== undefined && fieldsOf(request.request).get(`/${field}`) === id);
  const made = otherField === undefined ? undefined : await forNewObject(route);
  if (!made?.hasEffect || made.request.path !== request.request.path) return plans;
  return [...plans, planOf({ ...copyOf(request, `with another ${otherField}`, made.request), otherField }, made.from)];
}

/** Lists the request fields that none of these trials changes, because no other valid value was found. */
export async function untriedFields(route: JourneyRoute, plans: readonly TrialPlan[]): Promise<readonly string[]> {
  const members = plans.flatMap(({ steps }) => steps.flatMap(membersIn));
  const tried = members.map((member) => route.run.plays.requestOf(member).otherField);
  return (await otherFieldsOf(route)).untried.filter((field) => !tried.includes(field));
}

/** Plans trials that send this request with an idempotency key that an earlier request has used. */
export function usedKeyPlans(route: JourneyRoute): readonly TrialPlan[] {
  const others = isShared(route, "caller") ? [] : withUsedKeys(route.request, route.all).map((one) => join(route, one));
  return others.map((other) => sequenceTrial("variation", [other], { expects: [[], [other]] }));
}

/**
 * Plans trials that send the same body and key to a different id in the path.
 * The id comes from the recording, from incrementing the original, or from a newly created object.
 */
export async function objectPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request } = route;
  const {
    name,
    request: { path },
  } = request;
  const copyAt = (other: string) =>
    copyOf(request, `for another object with the key of ${name}`, changed(request.request, { path: other }));
  const planOf = (other: string, from = {}): TrialPlan => {
    const sent = [name, join(route, copyAt(other))];
    return sequenceTrial("variation", sent, { ...from, expects: [[name], sent] });
  };
  const withoutQuery = (one: string) => one.replace(/\?.*/s, "");
  const donors = siblingsIn(route).filter((one) => withoutQuery(one.request.path) !== withoutQuery(path));
  const [parts, at] = [withoutQuery(path).split("/"), request.route.split("/").lastIndexOf(":id")];
  const next = parts.with(at, nudged(parts[at] ?? "")).join("/") + path.slice(withoutQuery(path).length);
  for (const [index, other] of [...donors.slice(0, 1).map((one) => one.request.path), next].entries())
    if ((await effectAlone(route, { ...copyAt(other), name: `${name} for object ${index + 2}` })) === "other")
      return [planOf(other)];
  const made = await forNewObject(route);
  const atNew = () => (made && made.request.path !== path ? [planOf(made.request.path, made.from)] : []);
  if (made?.hasEffect && made.request.path !== path) return atNew();
  const later = donors.slice(-1).flatMap((donor) => inPlaceOf(route, donor, copyAt(donor.request.path)));
  if (later.length > 0) return later;
  route.run.noteGap("payload", "partial", "the key came for no other object. Let the test use a second one");
  // Try the new object even if it refuses the request, as an empty wallet refuses a payment.
  // A success would then be a wrong replay of the first object's response.
  return made?.isRefused ? atNew() : [];
}

/**
 * Creates a second object, and aims the request at it with the original key.
 * Returns undefined if no object can be created.
 */
async function forNewObject(route: JourneyRoute) {
  const { request, run } = route;
  const series = run.plays.losesMemory ? null : await furtherObjects(route, 2);
  if (series === null) return undefined;
  const [made, { from }] = [series.nth(2), series];
  const { play, trial } = await run.plays.of([join(route, made)], from);
  const isRefused = play.open.length > 0;
  return {
    request: withReplaced(made.request, made.key ?? "", request.key ?? ""),
    from,
    isRefused,
    hasEffect: !isRefused && hasEffect(route, trial.end),
  };
}

/** Copies the request with other bodies that were recorded for its route, one for each distinct set of differing fields. */
function otherBodies(route: JourneyRoute) {
  const { request } = route;
  const own = fieldsOf(request.request);
  const byFields = siblingsIn(route).flatMap((donor) => {
    const keyed = withReplaced(donor.request, donor.key ?? "", request.key ?? "");
    const copy = changed(withCredentialsOf(request, keyed), { path: request.request.path });
    const theirs = fieldsOf(copy);
    const fields = [...new Set([...own.keys(), ...theirs.keys()])].filter((one) => own.get(one) !== theirs.get(one));
    return fields.length === 0 ? [] : [[String(fields), { donor, copy, fields }] as const];
  });
  return [...new Map(byFields).values()].slice(0, BODIES_MAX).map(({ donor, copy, fields }, index) => ({
    donor,
    other: {
      ...copyOf(
        { ...request, response: donor.response },
        `with another body${index > 0 ? ` (${index + 1})` : ""}`,
        copy,
      ),
      otherField: fields.length === 1 ? String(fields).slice(1) : "body",
    },
  }));
}

/** Lists the other recorded requests to this route that had a different key, succeeded, and had an effect. */
function siblingsIn(route: JourneyRoute): readonly JourneyRequest[] {
  const { request, all } = route;
  const others = all.filter((one) => one.route === request.route && one.key && one.key !== request.key);
  return others.filter((one) => one.response.status < 400 && hasEffect(route, one));
}

function hasEffect({ run: { records } }: JourneyRoute, { changes }: Pick<JourneyRequest, "changes">): boolean {
  return changes.some(({ place }) => !records.includes(place));
}

/** Plans to send `other` at the position of the later request `donor` in the recording, because it is not valid earlier. */
function inPlaceOf(route: JourneyRoute, donor: JourneyRequest, other: FixedRequest): readonly TrialPlan[] {
  const { request, run } = route;
  // Skip routes that keep state in process memory, because restoring a later checkpoint would not bring that state back.
  if (run.plays.losesMemory || !laterThan(route).includes(donor) || !haveOneUser(donor, request)) return [];
  const story = `before ${donor.name}`;
  run.plays.checkpoints.set(story, donor.before);
  const sent = [join(route, other)];
  return [sequenceTrial("variation", sent, { story, expects: [[], sent] })];
}
