/** The trials in which a used key comes with another payload, for another object, or on another route. */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../plan/trials/trial-steps.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import type { Start } from "../../play/clean/clean-plays.ts";
import type { FixedRequest } from "../../play/play.ts";
import { changed, fieldsOf, withReplaced } from "../../record/exact-request.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { isShared, type JourneyRoute, join, laterThan } from "../journey-route.ts";
import { furtherObjects, makerOf } from "../requests/further-objects.ts";
import { effectAlone } from "../requests/lone-effect.ts";
import { otherFieldsOf } from "../requests/other-fields.ts";
import { nudged } from "../requests/other-values.ts";
import { copyOf, haveOneUser, withCredentialsOf, withUsedKeys } from "../requests/variants.ts";

/** A long suite sends a route hundreds of bodies. */
const BODIES_MAX = 3;

/** Another value in each field, and the other recorded bodies of the route. */
export async function payloadPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, contract } = route;
  const { name } = request;
  const kind = contract?.fingerprint === "none" ? "repeat" : "variation";
  const planOf = (one: FixedRequest, from: Start = {}): TrialPlan => {
    const sent = [name, join(route, one)];
    // A key in a field may be unique only together with another field.
    return sequenceTrial(kind, sent, { ...from, expects: request.onceBy === "header" ? [[name]] : [[name], sent] });
  };
  const plans = (await otherFieldsOf(route)).requests.map((one) => planOf(one));
  for (const { donor, other } of otherBodies(route)) {
    const effect = await effectAlone(route, other);
    if (effect === "other") plans.push(planOf(other));
    const isOfSameObject = donor.request.path === request.request.path;
    if (effect === "refused" && isOfSameObject && kind === "variation") plans.push(...inPlaceOf(route, donor, other));
  }
  // The id of an object that the test has made needs a second such object.
  const untried = await untriedFields(route, plans);
  const id = untried.length > 0 ? makerOf(route)?.id : undefined;
  const otherField = untried.find((field) => id !== undefined && fieldsOf(request.request).get(`/${field}`) === id);
  const made = otherField === undefined ? undefined : await forNewObject(route);
  if (!made?.hasEffect || made.request.path !== request.request.path) return plans;
  return [...plans, planOf({ ...copyOf(request, `with another ${otherField}`, made.request), otherField }, made.from)];
}

/** The fields for which none of these plans has another valid value. */
export async function untriedFields(route: JourneyRoute, plans: readonly TrialPlan[]): Promise<readonly string[]> {
  const members = plans.flatMap(({ steps }) => steps.flatMap(membersIn));
  const tried = members.map((member) => route.run.plays.requestOf(member).otherField);
  return (await otherFieldsOf(route)).untried.filter((field) => !tried.includes(field));
}

/** The keys of earlier requests come with this one. */
export function usedKeyPlans(route: JourneyRoute): readonly TrialPlan[] {
  const others = isShared(route, "caller") ? [] : withUsedKeys(route.request, route.all).map((one) => join(route, one));
  return others.map((other) => sequenceTrial("variation", [other], { expects: [[], [other]] }));
}

/** The same body and key, with another id in the path. The object is from the journey, a new one, or the next by its id. */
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
  // A new wallet refuses a payment. That proves little, but a success there is the response for the other wallet.
  return made?.isRefused ? atNew() : [];
}

/** The request with its key, for an object that is made as its own one was. Undefined: none can be made. */
async function forNewObject(route: JourneyRoute) {
  const { request, run } = route;
  const series = run.plays.restoring.restarts ? null : await furtherObjects(route, 2);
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

/** One for each set of fields in which they differ from the request. */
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

/** The other requests of its route that had an effect. */
function siblingsIn(route: JourneyRoute): readonly JourneyRequest[] {
  const { request, all } = route;
  const others = all.filter((one) => one.route === request.route && one.key && one.key !== request.key);
  return others.filter((one) => one.response.status < 400 && hasEffect(route, one));
}

function hasEffect({ run: { records } }: JourneyRoute, { changes }: Pick<JourneyRequest, "changes">): boolean {
  return changes.some(({ place }) => !records.includes(place));
}

/** The other request is valid only later in the journey, so it comes where the donor came. */
function inPlaceOf(route: JourneyRoute, donor: JourneyRequest, other: FixedRequest): readonly TrialPlan[] {
  const { request, run } = route;
  // A later checkpoint lacks what the process has remembered.
  if (run.plays.restoring.restarts || !laterThan(route).includes(donor) || !haveOneUser(donor, request)) return [];
  const story = `before ${donor.name}`;
  run.plays.checkpoints.set(story, donor.before);
  const sent = [join(route, other)];
  return [sequenceTrial("variation", sent, { story, expects: [[], sent] })];
}
