/**
 * Links a value in a request to the earlier response that it came from. The evidence is a script, an equal value, or a
 * matching name.
 */

import { fieldIn } from "../../../core/field.ts";
import { stepsOf } from "../../../core/json.ts";
import type { Offer, Source } from "../../../http/actions/offers.ts";
import { valueIn } from "../../../http/actions/offers.ts";
import {
  bestOrigin,
  fitOf,
  ID_WORD,
  isEcho,
  isId,
  looksUnique,
  nounsOf,
  UNIQUE_CHARACTERS_MIN,
  wordsOf,
} from "../../../http/actions/origins.ts";
import { isAboutAccount, isWrite } from "../../../http/actions/request/routes.ts";
import type { Slot } from "../../../http/actions/slots.ts";
import { ranked } from "../../../http/samples/sample.ts";
import { CSRF_NAME } from "../../../model/text/secret-names.ts";
import type { Link, Step } from "./step.ts";

interface Offered {
  readonly step: Step;
  readonly offer: Offer;
}

const TOKEN = /token|jwt|^access$|api.?key|^authorization$|^session/i;

/** Links a variable to the latest response from which a script sets it. */
export function linkByScript(variable: string, steps: readonly Step[]): Link | undefined {
  const step = steps.findLast(({ recorded, reply }) => {
    const source = recorded.captures?.[variable];
    return source !== undefined && valueIn(reply, source) !== null;
  });
  return step && linkToMaker(step, step.recorded.captures?.[variable] ?? {}, steps);
}

/**
 * Links to the response that first contained this value. If the recording has no responses, those of the replay are
 * used.
 */
export function linkByValue(slot: Slot, steps: readonly Step[]): Link | undefined {
  const equal = steps.flatMap((step) =>
    step.recordedOffers.filter(({ value }) => value === slot.value).map((offer) => ({ step, offer })),
  );
  const best = bestOrigin(
    slot,
    equal.filter((one) => isLive(one) && !isEcho(slot.value, one.step.recorded.request)),
  );
  return best && linkTo(best.step, best.offer.source);
}

/**
 * Links a CSRF token or hidden field whose source is missing from the recording. Chrome exports no `set-cookie`, and no
 * body of a page that the user has left.
 */
export function linkByLostOrigin({ kind, name, value }: Slot, steps: readonly Step[]): Link | undefined {
  if (kind === "path" || value.length < UNIQUE_CHARACTERS_MIN) return undefined;
  const isOfLostPage = ({ step, offer }: Offered): boolean =>
    !step.recorded.reply?.body && offer.source.value?.startsWith("<") === true;
  const fits = (one: Offered): boolean =>
    CSRF_NAME.test(name)
      ? CSRF_NAME.test(one.offer.name)
      : one.offer.name === name && looksUnique(value) && isOfLostPage(one);
  const bare = (text: string): string => text.toLowerCase().replaceAll(/^x-|[^a-z]/g, "");
  const [best] = ranked(
    steps.toReversed().flatMap((step) => step.offers.map((offer) => ({ step, offer })).filter(fits)),
    ({ offer }) => 2 * Number(bare(offer.name) !== bare(name)) + Number(offer.source.header === "set-cookie"),
  );
  return best && linkTo(best.step, best.offer.source);
}

/** Links to the ids in the replay that best match the slot's name. Ids from write requests come first. */
export function linksByName(slot: Slot, steps: readonly Step[]): readonly Link[] {
  const all = steps.flatMap((step) => {
    const sent = new Set(step.links.map(({ step: from, source }) => valueIn(from.reply, source)));
    const own = step.offers.filter(({ name, value }) => isId(name) && !TOKEN.test(name) && !/\//.test(value));
    // Skips ids that the request sent, because it did not create them.
    const made = own.filter(({ name, value }) => !sent.has(value) || name === "id");
    return made.map((offer) => ({ step, offer })).filter((one) => fitOf(slot, one) !== null);
  });
  const fit = all.reduce((least, one) => Math.min(least, fitOf(slot, one) ?? least), Number.POSITIVE_INFINITY);
  const fitting = all.filter((one) => fitOf(slot, one) === fit);
  const best = ranked(fitting, (one) => Number(!isWrite(one.step.request)));
  const distinct = best.filter(
    ({ offer }, index) => best.findIndex((one) => one.offer.value === offer.value) === index,
  );
  return distinct.map(({ step, offer }) => linkToMaker(step, offer.source, steps));
}

/** Links the id of a list entry to the earlier write that created it, because the list is empty in a fresh database. */
function linkToMaker(step: Step, source: Source, steps: readonly Step[]): Link {
  const value = valueIn(step.reply, source) ?? "";
  const isListed = !isWrite(step.request) && /\/\d+(\/|$)/.test(source.value ?? "") && looksUnique(value);
  const has = (offer: Offer): boolean => offer.value === value;
  const first = isListed ? steps.find(({ offers }) => offers.some(has)) : undefined;
  const offer = first?.offers.find(has);
  const isMade = first && offer && isWrite(first.request) && !JSON.stringify(first.request).includes(value);
  if (!isMade) return linkTo(step, source);
  return linkTo(first, offer.source, offer.name === "id" ? [...nounsOf(step, ""), "id"].join("_") : undefined);
}

/** Links to the possible credentials in the replay's responses, the latest first. */
export function tokenLinks(steps: readonly Step[]): readonly Link[] {
  return ranked(steps.toReversed(), ({ request }) => Number(!isAboutAccount(request))).flatMap((step) =>
    step.offers
      .filter(({ name, value }) => TOKEN.test(name) && value.length >= UNIQUE_CHARACTERS_MIN)
      .filter(({ name, source }) => !/refresh|[cx]srf|expir/i.test(name) && source.header !== "set-cookie")
      .map(({ source }) => linkTo(step, source)),
  );
}

/**
 * Returns the same link object for the same place in a response, so that links can be compared. Requests refer to it as
 * `${name}`.
 */
export function linkTo(step: Step, source: Source, wanted?: string): Link {
  const id = JSON.stringify([source.header, source.value]);
  const known = step.given.get(id);
  if (known !== undefined) return known;
  const offer = step.offers.find((one) => one.source.header === source.header && one.source.value === source.value);
  const words = wordsOf(offer?.name ?? source.header ?? "value");
  const name = (
    words.every((word) => ID_WORD.test(word)) && !TOKEN.test(words.join("")) ? [...nounsOf(step, ""), ...words] : words
  ).join("_");
  const link = { step, source, name: step.names.unique(wanted ?? name) };
  step.given.set(id, link);
  return link;
}

/**
 * Links a number as a string, by a pattern, for a service that responds with `7` but expects `"7"`. Returns undefined
 * if the value is not a number.
 */
export function linkAsText({ step, source, name }: Link): Link | undefined {
  const pointer = source.header === undefined ? (source.value ?? "") : "";
  if (typeof fieldIn(step.reply.body, pointer) !== "number") return undefined;
  const names = stepsOf(pointer).filter((one) => /^[a-z_]\w*$/i.test(one));
  const pattern = { value: `${names.map((one) => `"${one}":`).join(".*?")} *(\\d+)` };
  return valueIn(step.reply, pattern) === valueIn(step.reply, source)
    ? linkTo(step, pattern, `${name}_text`)
    : undefined;
}

function isLive({ step, offer }: Offered): boolean {
  return valueIn(step.reply, offer.source) !== null;
}
