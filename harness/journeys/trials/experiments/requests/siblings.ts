/**
 * Makes "siblings": copies of a recorded request that count as new operations. A sibling gets a new idempotency key.
 * If the request has no key and cannot be repeated, a unique value such as a name changes instead.
 */

import { fieldsOf, withReplaced } from "../../../../http/actions/request/exact-request.ts";
import { RANDOM_ID } from "../../../../model/text/ids.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { type ChangedRow, holds } from "../../../play/state/checkpoint.ts";
import { clientIdsOf } from "../../../record/identity/client-ids.ts";
import { withId } from "../../../record/identity/request-parts.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { grownLists } from "../limits/stored-lists.ts";
import { nudged } from "./other-values.ts";
import { asOtherUsers, copyOf, withNewKey } from "./variants.ts";

const FIELDS_MAX = 3;
/** Limits the ids of an event that get new values, because each one rewrites the body. */
const IDS_MAX = 20;
/** Matches the last two characters of the first word. Changing only those keeps an email address or a file name valid. */
const FREE_PART = /(?<=^[a-z\d]+)[a-z\d]{2}(?![a-z\d])/i;

/** Returns the nth copy of a request that counts as a new operation. `number` starts at 1. */
export type Siblings = (number: number) => FixedRequest;

/** A numbered series of similar requests, and the checkpoint from which they can be sent. */
export interface Series {
  readonly nth: Siblings;
  readonly length: number;
  readonly from: { readonly story?: string };
}

/**
 * Returns a factory for copies of the request that count as new operations.
 * Null if none can be made, or if the request has no read-then-insert to race.
 */
export async function siblingsOf(route: JourneyRoute): Promise<Siblings | null> {
  const { request, run, baselines } = route;
  if (isSealed(request)) return null;
  if (request.key !== undefined || run.facts.repeat?.effect === "runs-again")
    return (number) => withNewKey(request, number);
  const { points } = await baselines.of([run.name]);
  const checks = points.length === 0 || points.some(({ at }) => at.kind === "read");
  const adds = request.changes.some(({ kind }) => kind === "insert") || itemsIn(writtenRows(request)).length > 0;
  if (!checks || !adds) return null;
  for (const siblings of withNewValues(request))
    if ((await baselines.of([join(route, siblings(1))])).play.open.length === 0) return siblings;
  return null;
}

/**
 * Like `siblingsOf`, but also changes values in the body if a new idempotency key alone does not make a new operation.
 * For example, a second invitation needs another email address.
 */
export async function distinctSiblingsOf(route: JourneyRoute, request: JourneyRequest): Promise<Siblings | null> {
  const waysOf = (one: JourneyRequest): readonly Siblings[] =>
    [() => one, ...withNewValues(one)].map((nth) => (number) => withNewKey({ ...one, ...nth(number) }, number));
  const ways = request.key === undefined || isSealed(request) ? [] : waysOf(route.request);
  for (const [at, nth] of ways.entries()) {
    const { play, trial } = await route.baselines.of([route.name, join(route, nth(1))]);
    const { length } = itemsIn(writtenRows(route.request));
    const addsItem = length > 0 && itemsIn(play.rows).length > length;
    if (play.open.length === 0 && (addsItem || route.run.judge.runsAgain(route.run.record(), trial)))
      return waysOf(request)[at] ?? null;
  }
  return siblingsOf({ ...route, request });
}

/**
 * Returns factories for copies of the request with new values in the text fields that it stored.
 * The first changes all those fields, and the others one each.
 */
export function withNewValues(request: JourneyRequest): readonly Siblings[] {
  const listed = itemsIn(writtenRows(request));
  const isNew = (value: string): boolean =>
    (holds(request.settled, JSON.stringify(value)) && !holds(request.before, JSON.stringify(value))) ||
    (listed.some((item) => item.includes(value)) && !holds(request.before, value));
  const isFreeText = (value: string) => (/^\D/.test(value) || value.match(RANDOM_ID)) && FREE_PART.test(value);
  const free = [...fieldsOf(request.request)].filter(([, value]) => isFreeText(value) && isNew(value));
  const choices = free.length > 1 ? [free, ...free.slice(0, FIELDS_MAX).map((one) => [one])] : free.map((one) => [one]);
  return choices.map((fields) => (number) => {
    const digits = String(number).padStart(2, "0");
    // Each copy replaces two characters of a value with the copy's number: copy 2 turns `host01` into `host02`.
    // Copy 1 would leave `host01` unchanged, so it uses `00` instead.
    const renewed = (part: string): string => (part === digits ? "00" : digits);
    const other = fields.reduce(
      (changed, [, value]) => withReplaced(changed, value, value.replace(FREE_PART, renewed)),
      request.request,
    );
    const names = fields.map(([pointer]) => pointer.slice(1)).join(" and ");
    return copyOf(request, `with a new ${names}${number > 1 ? ` (${number})` : ""}`, other);
  });
}

/** The items of each stored list that has grown. */
function itemsIn(rows: readonly ChangedRow[]): readonly string[] {
  return rows.flatMap((row) => [...grownLists(row).values()].flat());
}

/** Returns the second operations of the route that need no setup: one with a new key, and maybe one with new ids. */
export async function secondOperationsOf(route: JourneyRoute): Promise<readonly FixedRequest[]> {
  const { request, run, baselines } = route;
  const sibling = (await siblingsOf(route))?.(1);
  // A test of a suite may have further users who send no request, and so have no actions.
  const users = isSealed(request) || request.onceBy === "event" ? [] : asOtherUsers(request, []).slice(-1);
  if (sibling === undefined || sibling === request) return users;
  if (request.key === undefined) return [sibling, ...users];
  const { trial } = await baselines.of([run.name, join(route, sibling)]);
  if (run.judge.runsAgain(run.record(), trial)) return [sibling];
  // A new key is not enough. An event may also be known by the id of its payment, and an order by its user.
  const ids = clientIdsOf(request)
    .filter(({ value, place }) => place !== "header" && String(value) !== request.key)
    .slice(0, IDS_MAX);
  const renewed = ids.reduce((copy, id) => withId(copy, id, nudged(String(id.value))), sibling.request);
  return [
    sibling,
    ...(ids.length > 0 ? [{ ...copyOf(request, "with new ids", renewed), key: sibling.key }] : []),
    ...users.map((user) => withNewKey({ ...request, ...user }, 1)),
  ];
}
