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
import { words } from "../../../../model/run/usual-names.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { snakeCased } from "../../../../model/target/secret-names.ts";
import { valuesOf } from "../../../play/responses/readings.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

type Giver = Pick<JourneyRequest, "request" | "response" | "route">;
type Sent = Pick<Use, "slot" | "recorded">;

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

/**
 * The field by which a success may now say that there is no room for `action`: a flag has flipped, or a number is used up.
 * `isClear` if its name says so, as in `"free": 0` or `"available": false`.
 */
export function signOfNoRoom(recorded: Responded, now: Responded, action: string) {
  const values = valuesOf(now);
  const signs = [...valuesOf(recorded)].flatMap(([path, was]) => {
    const [field, value] = [path.replace(/.*\//, ""), values.get(path)];
    const name = snakeCased(field);
    const isPermission = name.startsWith("can_") && action.toLowerCase().includes(name.slice(4, 8));
    if (was === "true" && value === "false") return { field, isClear: YES.test(name) || isPermission };
    if (was === "false" && value === "true") return { field, isClear: NO.test(name) };
    return Number(was) > 0 && Number(value) <= 0 ? { field, isClear: ROOM.test(name) } : [];
  });
  return signs.find(({ isClear }) => isClear) ?? signs[0];
}

/** The field that had the number of `use` in the recording, and has another one `now`, although no name links the two. */
export function unlinkedOffer(giver: Giver, use: Sent, now: Responded): string | undefined {
  if (use.slot.kind === "header" || givesValueTo(giver, use)) return undefined;
  if (slotsIn(giver.request).some(({ name, value }) => name === use.slot.name && value === use.recorded))
    return undefined;
  return offersOf(giver.response).find(
    ({ name, value, source }) =>
      value === use.recorded && !isId(name) && (valueIn(replyOf(now), source) ?? value) !== value,
  )?.name;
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
