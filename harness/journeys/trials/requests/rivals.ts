/** Makes the rivals of a route: different operations on the same rows, which the test itself does not send. */
import { updatedColumns } from "../../../model/run/route-identity.ts";
import type { FixedRequest } from "../../play/play.ts";
import { clientIdsOf } from "../../record/identity/client-ids.ts";
import { withId } from "../../record/identity/request-parts.ts";
import { isSealed } from "../../record/identity/signers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../journey-route.ts";
import { makerOf } from "./further-objects.ts";
import { forSameRow } from "./named-rows.ts";
import { nudged } from "./other-values.ts";
import { siblingsOf } from "./siblings.ts";
import { aimedAt, asOtherUsers, copyOf, withCredentialsOf, withNewKey } from "./variants.ts";

/** Limits the ids of an event that get new values, because each one rewrites the body. */
const IDS_MAX = 20;
/** The number of a new key that neither a series of requests nor a counting client has used. */
export const UNUSED_KEY = 99;

/** Returns further operations of the route itself: one with a new key or new ids, and one of another user. */
export async function ownRivalsOf(route: JourneyRoute): Promise<readonly FixedRequest[]> {
  const { request, run, all } = route;
  const sibling = (await siblingsOf(route))?.(1);
  const siblings = sibling && sibling !== request ? [sibling] : [];
  // One user may get a seat or a coupon only once, while two users race for the last one.
  const users = isSealed(request) || request.onceBy === "event" ? [] : asOtherUsers(request, all).slice(-1);
  if (request.key === undefined || sibling === undefined) return [...siblings, ...users];
  const { trial } = await run.plays.of([run.name, join(route, sibling)]);
  if (run.judge.runsAgain(run.record(), trial)) return siblings;
  // A new key is not enough. An event may also be known by the id of its payment, and an order by its user.
  const ids = clientIdsOf(request)
    .filter(({ value, place }) => place !== "header" && String(value) !== request.key)
    .slice(0, IDS_MAX);
  const renewed = ids.reduce((copy, id) => withId(copy, id, nudged(String(id.value))), sibling.request);
  return [
    ...siblings,
    ...(ids.length > 0 ? [{ ...copyOf(request, "with new ids", renewed), key: sibling.key }] : []),
    ...users.map((user) => withNewKey({ ...request, ...user }, 1)),
  ];
}

/** Aims the requests of other routes at this route's rows. Those that change the same column come first. */
export function aimedRivalsOf(
  route: JourneyRoute,
  isTested: (one: JourneyRequest) => boolean,
): readonly FixedRequest[] {
  const { request, all, recorded = all } = route;
  // A top-up cannot race with the payment of an order that did not exist yet. A second top-up can.
  const maker = makerOf(route)?.request;
  const tooEarly = maker ? all.slice(0, all.indexOf(maker)) : [];
  const again = (other: JourneyRequest): FixedRequest | undefined => {
    const canRunAgain = other.key !== undefined && !isSealed(other);
    return canRunAgain && tooEarly.includes(other) && sharesColumn(request, other)
      ? withNewKey(other, UNUSED_KEY)
      : undefined;
  };
  const others = [...new Set([...all, ...recorded])].filter(
    (one) => one.changes.length > 0 && one.route !== request.route && isTested(one),
  );
  const rivals = others
    .sort((one, other) => Number(sharesColumn(request, other)) - Number(sharesColumn(request, one)))
    .flatMap((other) => {
      const rival = all.includes(other) ? (aimedAt(request, other) ?? again(other)) : fromOtherTest(request, other);
      return rival ? { rival, shape: other.shape } : [];
    });
  return rivals.flatMap(({ rival, shape }, at) => (rivals.findIndex((one) => one.shape === shape) === at ? rival : []));
}

/** Each test of a suite has its own users and rows, so the other request needs ours. */
function fromOtherTest(one: JourneyRequest, other: JourneyRequest): FixedRequest | undefined {
  if (isSealed(other) || !sharesColumn(one, other)) return undefined;
  const aimed = forSameRow(one, other) ?? other.request;
  const isOfUser = one.onceBy !== "event" && other.onceBy !== "event";
  const rival = copyOf(other, "for the same object", isOfUser ? withCredentialsOf(one, aimed) : aimed);
  // Two tests may use one constant as their key.
  return other.key === one.key ? withNewKey({ ...other, ...rival }, UNUSED_KEY) : rival;
}

function sharesColumn(one: JourneyRequest, other: JourneyRequest): boolean {
  return updatedColumns(one.changes).some((site) => updatedColumns(other.changes).includes(site));
}
