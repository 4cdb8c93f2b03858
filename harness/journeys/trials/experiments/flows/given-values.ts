/**
 * Finds the values that a client copies from a response into a later request, such as the next invoice number, a free
 * time slot, a version, or a price. Other code handles the ids of new rows.
 */

import { onceFor } from "../../../../core/once-for.ts";
import { snakeCased } from "../../../../core/snake-cased.ts";
import { replyOf } from "../../../../http/actions/action.ts";
import { type Offer, offersIn, valueIn } from "../../../../http/actions/offers.ts";
import { isId } from "../../../../http/actions/origins.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { slotsIn } from "../../../../http/actions/templates.ts";
import { likenessOf } from "../../../../http/actions/value-sources.ts";
import { words } from "../../../../model/run/usual-names.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { valuesOf } from "../../../play/responses/readings.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JointChoice, jointChoice } from "./joint-choice.ts";

type Giver = Pick<JourneyRequest, "request" | "response" | "route">;
type Sent = Pick<Use, "slot" | "recorded">;

/** The position of the list entry that a client chooses, such as `/slots/2`, in the recorded and current responses. */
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

/**
 * In the recording, the client may have copied a value (`use`) from the response to an earlier request (`giver`).
 * Returns the value to send this time, taken from the current response `now`. Returns null if `now` has no such value,
 * and undefined if the client did not copy the recorded value from that response. `all` are the values of the same
 * request.
 */
export function givenValue(
  giver: Giver,
  use: Sent,
  now: Responded,
  all: readonly Sent[] = [],
): string | null | undefined {
  const offer = offerFor(giver, use);
  if (offer === undefined) return undefined;
  const joint = jointChoiceOf(giver, offer, now, all);
  if (joint) return joint.chosen;
  // If the client chose from a list, keep its recorded choice as long as the list still contains it.
  const list = listWith(offer, now);
  if (list.some(({ value }) => value === offer.value)) return offer.value;
  return valueIn(replyOf(now), offer.source) ?? list[0]?.value ?? null;
}

/**
 * Lists the values from which the client can choose in the current response `now`, such as the free seats. The result
 * is empty unless the client also chose the recorded value from a list in the response to the request `giver`.
 */
export function choicesFor(giver: Giver, use: Sent, now: Responded, all: readonly Sent[] = []): readonly string[] {
  const offer = offerFor(giver, use);
  if (!offer?.source.value?.match(LIST_INDEX)) return [];
  return jointChoiceOf(giver, offer, now, all)?.offered ?? listWith(offer, now).map(({ value }) => value);
}

function jointChoiceOf(giver: Giver, own: Offer, now: Responded, all: readonly Sent[]): JointChoice | undefined {
  const others = all.flatMap((use) => offerFor(giver, use) ?? []).filter((one) => one !== own);
  return jointChoice(own, others, { recorded: offersOf(giver.response), now: offersOf(now) });
}

/**
 * Finds the list entry that the client chose in the recording, and the entry with the value `chosen` in the current
 * response `now`. Returns undefined if the recorded value did not come from a list, or the current list lacks `chosen`.
 */
export function chosenEntry(giver: Giver, use: Sent, now: Responded, chosen: string): Entry | undefined {
  const offer = offerFor(giver, use);
  const present = offer && listWith(offer, now).find(({ value }) => value === chosen);
  const [was, is] = [offer, present].map((one) => entryOf(one?.source.value ?? ""));
  return was && is ? { recorded: was, now: is } : undefined;
}

/** Returns the innermost list entry that contains a field: `/slots/2` for `/slots/2/time`. Empty if there is none. */
function entryOf(pointer: string): string {
  return /^.*\/\d+(?=\/)/.exec(pointer)?.[0] ?? "";
}

/** Lists the field of `offer` in each entry of its list in `response`, such as the `time` of each free slot. */
function listWith(offer: Offer, response: Responded): readonly Offer[] {
  const listOf = ({ source }: Offer) => source.header ?? source.value?.replace(LIST_INDEX, "");
  return offersOf(response).filter((one) => listOf(one) === listOf(offer));
}

/**
 * Finds a field that has changed since the recorded response, and that may now mean "sold out". It may be a flipped
 * flag, a number that has fallen to 0, or a state such as `booked`. In the result, `isClear` is true if the field's
 * name or value confirms this meaning, as in `"free": 0` or `"available": false`.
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

/**
 * Finds fields that may show that something was taken since the recording, such as a state that went from `free` to
 * `booked`. In a list, it checks only the `chosen` entries, because a client ignores the other entries.
 */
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
 * Returns the name of a response field from which a real client may have copied a number (`use`), even though the names
 * do not match. The field had that number in the recording, and has another value in the current response `now`.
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
  // Two numbers may be equal by chance. So unless a number is a long id, it counts as copied only if a name fits too.
  const fits = ({ name, source }: Offer): boolean => {
    if (slot.name === "if-match") return /version|rev|tag/i.test(name);
    if (slot.kind === "header") return false;
    if (!/^-?[\d.]+$/.test(recorded) || (isReference && !isSmall)) return true;
    const isListed = source.value?.match(LIST_INDEX) && (isId(name) || /\d$/.test(source.value));
    const isOfRoute = likenessOf(slot.name, route.slice(route.lastIndexOf("/"))) > 0;
    if (PROPOSAL.test(snakeCased(name)))
      return isOfRoute || (isReference && !mayNameId(slot.name) && slot.kind !== "path");
    return Boolean(isListed) && isOfRoute;
  };
  return equal.find(({ name }) => isSameName(name)) ?? equal.find(fits);
}
