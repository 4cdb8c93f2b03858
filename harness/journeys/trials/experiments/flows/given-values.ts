/**
 * Reads a response as the client of a flow does. Actions link the ids of new rows. A flow also passes on values that
 * name no new row: the next number, a free slot, a version, or a price.
 */

import { replyOf } from "../../../../actions/action.ts";
import { type Offer, offersIn, valueIn } from "../../../../actions/offers.ts";
import { isId } from "../../../../actions/origins.ts";
import type { Use } from "../../../../actions/recorded-actions.ts";
import { slotsIn } from "../../../../actions/templates.ts";
import { likenessOf } from "../../../../actions/value-sources.ts";
import { onceFor } from "../../../../core/once-for.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { snakeCased } from "../../../../model/target/secret-names.ts";
import { valuesOf } from "../../../play/responses/readings.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

type Giver = Pick<JourneyRequest, "request" | "response" | "route">;
type Sent = Pick<Use, "slot" | "recorded">;

const words = (list: string): RegExp => new RegExp(`(^|_)(${list})($|_)`);
const PROPOSAL = words("next|suggested|proposed|first");
const ROOM = words("free|available|availability|remaining|left|vacant|vacancies");
const YES = /(^|_)(free|available|vacant|ok|allowed|valid|eligible|bookable|in_stock|has_(room|space|capacity))$/;
const NO = /(^|_)(taken|full|sold_out|unavailable|exhausted|conflict)$/;
const FORM_FIELD = /<(?:input|select)\b[^>]*\bname=["']([^"']+)/g;
const LIST_INDEX = /\/\d+(?=\/|$)/g;

const offersOf = onceFor((response: Responded): readonly Offer[] => {
  const reply = replyOf(response);
  const fields = [...reply.body.matchAll(FORM_FIELD)].map(([, name = ""]) => {
    const named = `name=["']${name.replace(/\W/g, ".")}["']`;
    const value = `(?:<input(?=[^>]*${named})|<select[^>]*${named}[^>]*>\\s*<option)[^>]*value=["']([^"']*)`;
    return { name, source: { value } };
  });
  const others = [...fields, { name: "if-match", source: { header: "etag", value: '^"?((?<=")[^"]+|.+)' } }];
  return [...offersIn(reply), ...others.map((one) => ({ ...one, value: valueIn(reply, one.source) ?? "" }))].filter(
    ({ value }) => value !== "",
  );
});

export function givesValueTo(giver: Giver, use: Sent): boolean {
  return offerFor(giver, use) !== undefined;
}

/** The value that `now` has where the recorded response had the one of `use`. Null if it offers none any more. */
export function givenValue(giver: Giver, use: Sent, now: Responded): string | null | undefined {
  const offer = offerFor(giver, use);
  if (offer === undefined) return undefined;
  // A client that has chosen from a list keeps its choice while the list has it.
  const listOf = ({ source }: Offer) => source.header ?? source.value?.replace(LIST_INDEX, "");
  const list = offersOf(now).filter((one) => listOf(one) === listOf(offer));
  if (list.some(({ value }) => value === offer.value)) return offer.value;
  return valueIn(replyOf(now), offer.source) ?? list[0]?.value ?? null;
}

/** Whether a success now says that there is no room for `action`, as `"free": 0` or `"available": false` do. */
export function saysNoRoom(recorded: Responded, now: Responded, action: string): boolean {
  const values = valuesOf(now);
  return [...valuesOf(recorded)].some(([field, was]) => {
    const [name, value] = [snakeCased(field.replace(/.*\//, "")), values.get(field)];
    const isPermission = name.startsWith("can_") && action.toLowerCase().includes(name.slice(4, 8));
    if (was === "true") return value === "false" && (YES.test(name) || isPermission);
    if (was === "false") return value === "true" && NO.test(name);
    return ROOM.test(name) && Number(was) > 0 && Number(value) <= 0;
  });
}

function offerFor({ request, response, route }: Giver, { slot, recorded }: Sent): Offer | undefined {
  const isSmall = /^-?\d{1,2}$/.test(recorded);
  const isSameName = (name: string): boolean => name === slot.name || likenessOf(slot.name, name) > 0;
  if (slotsIn(request).some(({ name, value }) => value === recorded && (!isSmall || isSameName(name))))
    return undefined;
  const equal = offersOf(response).filter(({ value }) => value === recorded);
  const isReference = slot.kind === "path" || isId(slot.name);
  // Two numbers may be equal by chance, so they also need a name that fits.
  const fits = ({ name, source }: Offer): boolean => {
    if (slot.name === "if-match") return /version|rev|tag/i.test(name);
    if (slot.kind === "header") return false;
    if (!/^-?[\d.]+$/.test(recorded) || (isReference && !isSmall)) return true;
    const isListed = source.value?.match(LIST_INDEX) && (isId(name) || /\d$/.test(source.value));
    const isOfRoute = likenessOf(slot.name, route.slice(route.lastIndexOf("/"))) > 0;
    if (PROPOSAL.test(snakeCased(name)))
      return isOfRoute || (isReference && !/id$/i.test(slot.name) && slot.kind !== "path");
    return Boolean(isListed) && isOfRoute;
  };
  return equal.find(({ name }) => isSameName(name)) ?? equal.find(fits);
}
