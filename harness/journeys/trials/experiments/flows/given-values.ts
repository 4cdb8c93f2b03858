/**
 * Extracts the values that a flow's client takes from a response, other than the ids of new rows: the next number, a
 * free time slot, a version, or a price.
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

/** The JSON pointers of the list entry that a client chooses, in the recorded response and in the present one. */
export interface Entry {
  readonly recorded: string;
  readonly now: string;
}

const PROPOSAL = words("next|suggested|proposed|first");
const ROOM = words("free|available|availability|remaining|left|vacant|vacancies");
const YES = /(^|_)(free|available|vacant|ok|allowed|valid|eligible|bookable|in_stock|has_(room|space|capacity))$/;
const NO = /(^|_)(taken|full|sold_out|unavailable|exhausted|conflict)$/;
const FREE_STATE = /^(free|available|vacant)$/i;
const TAKEN_STATE = /^(taken|booked|reserved|held|sold([ _-]?out)?|full|unavailable)$/i;
const HOLDER = /^(taken|booked|reserved|held)_by/;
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

/** Returns the value in the response `now` that replaces the recorded value of `use`. Null if `now` offers none. */
export function givenValue(giver: Giver, use: Sent, now: Responded): string | null | undefined {
  const offer = offerFor(giver, use);
  if (offer === undefined) return undefined;
  // If the client chose from a list, keep its recorded choice as long as the list still contains it.
  const list = listWith(offer, now);
  if (list.some(({ value }) => value === offer.value)) return offer.value;
  return valueIn(replyOf(now), offer.source) ?? list[0]?.value ?? null;
}

/** The values among which the client could choose in the response `now`. Empty unless the recorded one is from a list. */
export function choicesFor(giver: Giver, use: Sent, now: Responded): readonly string[] {
  const offer = offerFor(giver, use);
  return offer?.source.value?.match(LIST_INDEX) ? listWith(offer, now).map(({ value }) => value) : [];
}

/** Locates the entry with the value `chosen`. Undefined unless the recorded value is from a list that now has it. */
export function chosenEntry(giver: Giver, use: Sent, now: Responded, chosen: string): Entry | undefined {
  const offer = offerFor(giver, use);
  const present = offer && listWith(offer, now).find(({ value }) => value === chosen);
  const [was, is] = [offer, present].map((one) => entryOf(one?.source.value ?? ""));
  return was && is ? { recorded: was, now: is } : undefined;
}

/** The pointer of the innermost list entry around a field. Empty if the field is in no list. */
function entryOf(pointer: string): string {
  return /^.*\/\d+(?=\/)/.exec(pointer)?.[0] ?? "";
}

/** The offers of a response that differ from `offer` only in their position in a list. */
function listWith(offer: Offer, response: Responded): readonly Offer[] {
  const listOf = ({ source }: Offer) => source.header ?? source.value?.replace(LIST_INDEX, "");
  return offersOf(response).filter((one) => listOf(one) === listOf(offer));
}

/**
 * Finds a response field that may mean "sold out": a flag that has flipped, a number that is used up, or a state such
 * as `booked`. The result has `isClear` if the words confirm that, as in `"free": 0` or `"available": false`.
 */
export function signOfNoRoom(recorded: Responded, now: Responded, action: string, chosen: readonly Entry[] = []) {
  const values = valuesOf(now);
  const signs = [...valuesOf(recorded)].flatMap(([path, was]) => {
    const [field, value] = [path.replace(/.*\//, ""), values.get(path)];
    const name = snakeCased(field);
    const isPermission = name.startsWith("can_") && action.toLowerCase().includes(name.slice(4, 8));
    if (was === "true" && value === "false") return { field, isClear: YES.test(name) || isPermission };
    if (was === "false" && value === "true") return { field, isClear: NO.test(name) };
    return Number(was) > 0 && Number(value) <= 0 ? { field, isClear: ROOM.test(name) } : [];
  });
  const all = [...signs, ...takenStates(recorded, now, chosen)];
  return all.find(({ isClear }) => isClear) ?? all[0];
}

/** Finds states that are no longer free. In a list, only the chosen entries count, because a client ignores the rest. */
function takenStates(recorded: Responded, now: Responded, chosen: readonly Entry[]) {
  const entries = [{ recorded: "", now: "" }, ...chosen];
  return [...valuesOf(recorded)].flatMap(([path, was]) => {
    const entry = entries.find((one) => one.recorded === entryOf(path));
    const value = entry && valuesOf(now).get(entry.now + path.slice(entry.recorded.length));
    if (value === undefined || value === was) return [];
    const [field, wasFree, isTaken] = [path.replace(/.*\//, ""), FREE_STATE.test(was), TAKEN_STATE.test(value)];
    const hasNewHolder = was === "null" && HOLDER.test(snakeCased(field));
    return wasFree || isTaken || hasNewHolder ? { field, isClear: wasFree && isTaken } : [];
  });
}

/**
 * Finds a response field that matched the number in `use` during the recording, and differs `now`, whatever its name.
 */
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
  // Require a matching name too, because two numbers may be equal by chance.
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
