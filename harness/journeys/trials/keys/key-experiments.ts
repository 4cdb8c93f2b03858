/**
 * Discovers the inputs for the key scenarios by experiment: a different valid payload, an invalid payload, a second
 * user, and a breakpoint before the request's effect.
 */

import { onceFor } from "../../../core/once-for.ts";
import { type BodyField, bodyFieldsOf } from "../../../http/actions/request/body-fields.ts";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { isFreeText, variedValue } from "../../../model/target/payload-variation.ts";
import { INVALID_STATUSES } from "../../../model/target/target-operation.ts";
import { leasePoints } from "../../plans/lease-plans.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { isSamePoint } from "../../play/gate/point-names.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { handlerOf } from "../columns/try-plans.ts";
import { effectAlone } from "../experiments/requests/lone-effect.ts";
import { otherFieldsOf } from "../experiments/requests/other-fields.ts";
import { asOtherUsers, copyOf } from "../experiments/requests/variants.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { isReplay, type KeyedRoute, playWithKey, type Sent, unjudged } from "./key-play.ts";

/** Limits the search for a long or an invalid payload, because each try may cost a restore and a request. */
const PAYLOADS_MAX = 40;

export async function acceptsFreshKey(route: KeyedRoute): Promise<boolean> {
  return (await alone(route, {})).reading === "success";
}

/** Does a retry get the first response? */
export function replays(route: KeyedRoute): Promise<boolean> {
  return playWithKey(unjudged(route), async (play) => isReplay(await play.send(), await play.send()));
}

/**
 * Returns valid copies of the request. Each differs in one field, such as the amount, and so has a different effect.
 */
export async function otherPayloads(route: KeyedRoute): Promise<readonly FixedRequest[]> {
  return (await otherFieldsOf(route)).requests;
}

/**
 * Finds payloads that differ only by a fraction or by letter case, and that the route treats differently.
 * A careless request fingerprint would miss the difference.
 */
export async function similarPayloads(route: KeyedRoute): Promise<readonly Sent[]> {
  const fields = fieldsOf(route);
  const payloads: Sent[] = [];
  for (const [field, name] of [[fields.find(isNumber), "fraction"] as const, [fields.find(isText), "case"] as const]) {
    if (field === undefined) continue;
    const request = field.set(variedValue(field.value, name));
    const effect = await effectAlone(route, copyOf(route.request, `with a similar ${field.name}`, request));
    if (effect === "other") payloads.push({ request, payload: { kind: "changed", field: `/${field.name}` } });
    else if (effect === "refused") payloads.push({ request, payload: { kind: "invalid" } });
  }
  return payloads;
}

/** Finds a valid copy of the request with a long text in a field that the response echoes. */
export async function longPayload(route: KeyedRoute): Promise<HttpRequest | undefined> {
  for (const request of longRequests(route))
    if ((await alone(route, { request })).reading === "success") return request;
  return undefined;
}

/** Yields copies of the request with a long text, the longest first. Stop at the first one that the service accepts. */
export function* longRequests(route: KeyedRoute): Iterable<HttpRequest> {
  const all = (["very-long", "long"] as const).flatMap((length) =>
    echoedFields(route).map((field) => ({ field, length })),
  );
  const tried = route.run.candidates.search(all, {
    situation: "retry",
    most: PAYLOADS_MAX,
    what: "long texts",
    idOf: ({ field }) => `a repeat with a long ${field.name}`,
  });
  for (const { field, length } of tried) yield field.set(variedValue(field.value, length));
}

export function echoedFields(route: KeyedRoute): readonly BodyField[] {
  const { text } = route.request.response.body;
  return fieldsOf(route).filter((one) => isText(one) && text.includes(String(one.value)));
}

export function numberFields(route: KeyedRoute): readonly BodyField[] {
  return fieldsOf(route).filter(isNumber);
}

/** Yields copies of the request with a negative number or an empty text. Stop at the first one that the service refuses. */
export function* invalidRequests(route: KeyedRoute): Iterable<HttpRequest> {
  const fields = fieldsOf(route).toSorted((one, other) => Number(isNumber(other)) - Number(isNumber(one)));
  const tried = route.run.candidates.search(fields, {
    situation: "payload",
    most: PAYLOADS_MAX,
    what: "invalid values",
    idOf: ({ name }) => `a request after an invalid ${name}`,
  });
  for (const field of tried) yield field.set(isNumber(field) ? -1 : "");
}

const invalidPayloads = onceFor((_: RouteRun) => ({}) as { found?: Promise<HttpRequest | undefined> });

export function invalidPayload(route: KeyedRoute): Promise<HttpRequest | undefined> {
  const find = async (): Promise<HttpRequest | undefined> => {
    for (const request of invalidRequests(route))
      if (INVALID_STATUSES.includes((await alone(route, { request })).status)) return request;
    return undefined;
  };
  const known = invalidPayloads(route.run);
  known.found ??= find();
  return known.found;
}

/** Resolves to the request of another user, or to the reason why the test has no such user. */
export async function otherUser(route: KeyedRoute): Promise<FixedRequest | string> {
  const others = asOtherUsers(route.request, route.all);
  if (others.length === 0) return "the test has one user";
  for (const other of others) if ((await effectAlone(route, other)) === "other") return other;
  return "no other user of the test may send this request, or that changes nothing of its effect";
}

/** Whether the route accepts a second request with a new idempotency key right after the first. */
export function acceptsSecond(route: KeyedRoute, first: Sent = {}): Promise<boolean> {
  return playWithKey(unjudged(route), async (play) => {
    const both = [await play.send(first), await play.send({ key: play.anotherKey() })];
    return both.every(({ reading }) => reading === "success");
  });
}

/**
 * Lists breakpoints at which the request has probably claimed its idempotency key: its first effect, and then its other
 * writes and calls from last to first.
 */
export async function holdPoints(route: JourneyRoute): Promise<readonly HandlerPoint[]> {
  const { points } = await handlerOf(route.run, route.name);
  const canBeHeld = (at: HandlerPoint) => at.statement && !at.isLate && !at.isImplicit;
  const held = points.filter(({ at }) => canBeHeld(at) && at.kind !== "read");
  const effect = await effectPoint(route);
  return [...new Set([...(effect?.statement ? [effect] : []), ...held.map(({ at }) => at).reverse()])];
}

/**
 * Finds the request's first business write or outgoing call.
 * Writes to logs, caches, and idempotency-key tables do not count.
 */
export async function effectPoint({ run, baselines, service }: JourneyRoute): Promise<HandlerPoint | undefined> {
  const { points, trial } = await baselines.of([run.name]);
  const { records } = run;
  const effects = trial.end.changes.filter(({ place }) => !records.includes(place));
  const tables = effects.map(({ place }) => baseNameOf(place));
  const isEffect = ({ at, tables: own }: ObservedStep): boolean =>
    at.kind === "call" || (at.kind === "write" && own.some((table) => tables.includes(table)));
  const observed = points.find((one) => !one.at.isLate && isEffect(one));
  if (observed !== undefined || service.running.controls.sqlite === undefined) return observed?.at;
  // SQLite has no proxy to observe statements, so identify the write by its table and verb (insert, update, or delete).
  return effects.flatMap(({ place, kind }) =>
    kind === "call" ? [] : ({ kind: "write", place, verb: kind } as const),
  )[0];
}

/** The step before which a request with a key does its work while its lease can expire. Undefined without such a lease. */
export async function leasedEffect(route: JourneyRoute): Promise<HandlerPoint | undefined> {
  if (route.request.onceBy === undefined) return undefined;
  const [points, effect] = [leasePoints(await handlerOf(route.run, route.name), false), await effectPoint(route)];
  return effect && points.find(({ at }) => isSamePoint(at, effect))?.at;
}

/**
 * Whether an outgoing call may happen at or before this breakpoint.
 * Calls to the built-in payment mock are not observed, so they may come at any time.
 */
export async function mayCallFirst({ baselines, name }: JourneyRoute, { kind }: HandlerPoint): Promise<boolean> {
  const { points, trial } = await baselines.of([name]);
  const isUnobserved =
    trial.end.changes.some((one) => one.kind === "call") && points.every(({ at }) => at.kind !== "call");
  return kind === "call" || isUnobserved;
}

function alone(route: KeyedRoute, sent: Sent) {
  return playWithKey(unjudged(route), (play) => play.send(sent));
}

export function fieldsOf({ request, key }: KeyedRoute): readonly BodyField[] {
  return bodyFieldsOf(request.request).filter(({ value }) => String(value) !== key);
}

function isNumber({ value }: BodyField): boolean {
  return typeof value === "number";
}

function isText({ name, value }: BodyField): boolean {
  return isFreeText(name, value);
}
