/** Finds bodies and idempotency keys in other recorded requests, which a trial can combine with a given request. */

import { changed, fieldsOf, withReplaced } from "../../../../http/actions/request/exact-request.ts";
import { type CandidateRule, implied, impossible } from "../../../../model/run/candidates.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { SAME_EFFECT } from "../../experiments/requests/field-list.ts";
import type { Effect } from "../../experiments/requests/lone-effect.ts";
import { copyOf, haveOneUser, withCredentialsOf } from "../../experiments/requests/variants.ts";
import { type JourneyRoute, join, laterThan } from "../../journey-route.ts";
import { effectsIn } from "../../keys/second-request.ts";

/**
 * How many recorded bodies and idempotency keys always get a trial, even if other trials make it unnecessary.
 * A failure that an earlier run has saved may refer to such a trial, so the trial must still exist.
 */
const ALWAYS = { bodies: 3, keys: 2 };

const FIELD_BY_FIELD = implied("field-by-field", "each field in which this body differs has a trial of its own");
const INVALID_BODY = impossible("invalid-body", "the service refuses this body here, even with an unused key");
const LIKE_KEY = implied("like-key", "the key of a later request of the same kind is tried");

/** Lists the other recorded requests to this route that had a different key, succeeded, and had an effect. */
export function donorsIn(route: JourneyRoute): readonly JourneyRequest[] {
  const { request, all } = route;
  const others = all.filter((one) => one.route === request.route && one.key && one.key !== request.key);
  return others.filter((one) => one.response.status < 400 && effectsIn(route, one).length > 0);
}

/**
 * Copies the request with the bodies of other recorded requests (`donors`). If several bodies differ from the request's
 * in the same fields, only one is used. `varied` lists the fields that already have their own trials.
 */
export function otherBodies(request: JourneyRequest, donors: readonly JourneyRequest[], varied: readonly unknown[]) {
  const own = fieldsOf(request.request);
  const byFields = donors.flatMap((donor) => {
    const keyed = withReplaced(donor.request, donor.key ?? "", request.key ?? "");
    const copy = changed(withCredentialsOf(request, keyed), { path: request.request.path });
    const theirs = fieldsOf(copy);
    const fields = [...new Set([...own.keys(), ...theirs.keys()])].filter((one) => own.get(one) !== theirs.get(one));
    return fields.length === 0 ? [] : [[String(fields), { donor, copy, fields }] as const];
  });
  return [...new Map(byFields).values()].map(({ donor, copy, fields }, index) => {
    const words = `with another body${index > 0 ? ` (${index + 1})` : ""}`;
    const otherField = fields.length === 1 ? String(fields).slice(1) : "body";
    const isImplied = index >= ALWAYS.bodies && fields.every((one) => varied.includes(one.slice(1)));
    return {
      donor,
      other: { ...copyOf({ ...request, response: donor.response }, words, copy), otherField },
      rule: isImplied ? FIELD_BY_FIELD : undefined,
    };
  });
}

export function ruleOfBody(effect: Effect): CandidateRule | undefined {
  if (effect === "other") return undefined;
  return effect === "same" ? SAME_EFFECT : INVALID_BODY;
}

/** Lists the earlier requests that have used a different idempotency key, on another URL or for another user. */
export function keyOwners(request: JourneyRequest, all: readonly JourneyRequest[]) {
  const { path, body } = request.request;
  const owners = all
    .slice(0, all.indexOf(request))
    .filter((one) => one.key && one.onceBy === request.onceBy && one.key !== request.key)
    .filter((one) => one.request.path !== path || !haveOneUser(one, request));
  const kinds = owners.map((one) =>
    String([one.route, one.response.status, haveOneUser(one, request), one.request.body === body]),
  );
  return owners.map((owner, at) => {
    const isImplied = at < owners.length - ALWAYS.keys && kinds.includes(kinds[at] ?? "", at + 1);
    return { owner, rule: isImplied ? LIKE_KEY : undefined };
  });
}

/**
 * Plans to send the request `other` from the state that the test had just before the recorded request `donor`.
 * `other` has copied its body or path from `donor`, so the service may refuse it in an earlier state.
 */
export function inPlaceOf(route: JourneyRoute, donor: JourneyRequest, other: FixedRequest): readonly TrialPlan[] {
  // Skip a service that keeps state in memory, because a checkpoint from later in the test cannot restore that state.
  if (route.plays.losesMemory || !laterThan(route).includes(donor) || !haveOneUser(donor, route.request)) return [];
  const initialState = `before ${donor.name}`;
  route.checkpoints.set(initialState, donor.before);
  const sent = [join(route, other)];
  return [sequenceTrial("variation", sent, { story: initialState, expects: [[], sent] })];
}
