/**
 * Links a value in a request to the earlier response that it came from. The evidence is a script, an equal value, or a
 * matching name.
 */

import type { Offer, Source } from "../../actions/offers.ts";
import { valueIn } from "../../actions/offers.ts";
import { type Slot, slotsOf } from "../../actions/slots.ts";
import { fieldIn } from "../../core/field.ts";
import { stepsOf } from "../../core/json.ts";
import { isLasting } from "../../detect/lasting-resources.ts";
import { operationName, ranked } from "../../detect/sample.ts";
import { CSRF_NAME } from "../../model/target/secret-names.ts";
import { isAboutAccount, isLogin, isWrite, nameOf } from "../routes.ts";
import type { Link, Step } from "./step.ts";

interface Offered {
  readonly step: Step;
  readonly offer: Offer;
}

const ID_WORD = /^(ids?|uuid|guid|pk|number|no|ref|reference|code|slug|token|key)$/;
/** Names of roles, which do not say what kind of object the value identifies. */
const ROLE = /^(from|to|source|target|destination|sender|recipient|receiver|payer|payee|owner|debit|credit|parent)$/;
const WRAPPER = /^(data|result|item|payload|response|body|content)$/;
const TOKEN = /token|jwt|^access$|api.?key|^authorization$|^session/i;
/** The minimum length at which a value counts as unique. Shorter values may be equal by chance. */
const UNIQUE_CHARACTERS_MIN = 8;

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
  const { value } = slot;
  const isUnique = looksUnique(value);
  const all = steps.flatMap((step) => {
    const isEcho = slotsOf(step.recorded.request).some(
      (one) => one.value === value && (isUnique || !/^\d+$/.test(value)),
    );
    const offers = isEcho ? [] : step.recordedOffers.filter((offer) => offer.value === value);
    return offers.map((offer) => ({ step, offer })).filter(isLive);
  });
  const fitting = all.filter((one) => isUnique || (isId(one.offer.name) && fitOf(slot, one) !== null));
  // Prefers a login, because it can be sent again and a registration cannot.
  const sourceRank = ({ request }: Step): number => (isLogin(request) ? 0 : isWrite(request) ? 1 : 2);
  const [best] = ranked(fitting, (one) => (isUnique ? 0 : 3 * (fitOf(slot, one) ?? 0)) + sourceRank(one.step));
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
  const own = steps.filter(({ recorded }) => !recorded.isSpare);
  return ranked(own.toReversed(), ({ request }) => Number(!isAboutAccount(request))).flatMap((step) =>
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

function looksUnique(value: string): boolean {
  return value.length >= UNIQUE_CHARACTERS_MIN && /\d|^\S{20}/.test(value) && !/^\d{4}-\d\d-|\s/.test(value);
}

function isLive({ step, offer }: Offered): boolean {
  return valueIn(step.reply, offer.source) !== null;
}

export function isId(name: string): boolean {
  return ID_WORD.test(wordsOf(name).at(-1) ?? "");
}

/** How well the offered id fits the slot, where lower is better. Returns null if it does not fit. */
function fitOf({ kind, name }: Slot, { step, offer }: Offered): number | null {
  const words = wordsOf(name);
  const nouns = words.filter((word) => !ID_WORD.test(word));
  const theirs = nounsOf(step, offer.name);
  const kindOf = (all: readonly string[]): string => all.findLast((word) => ID_WORD.test(word)) ?? "id";
  const isOtherKind =
    kindOf(words).replace(/ids|[gu]uid/, "id") !== kindOf(wordsOf(offer.name)).replace(/[gu]uid/, "id");
  const penalty = Number(isOtherKind);
  const isReference = kind === "path" || isId(name);
  if (theirs.includes(nouns.at(-1) ?? "")) return penalty;
  if (isReference && nouns.some((word) => theirs.includes(word))) return 2 + penalty;
  const isVague = nouns.every((word) => ROLE.test(word)) || (isReference && nouns.some((word) => ROLE.test(word)));
  if (isVague || (isReference && nouns.some(isLasting) && theirs.some(isLasting)))
    return (theirs.some(isLasting) ? 4 : 6) + penalty + Number(theirs.includes("user"));
  // An action path such as `/pay/7` does not say what kind of object the id belongs to, so an id from any write is a
  // weak match.
  const isAction = kind === "path" && !isId(name) && !name.endsWith("s");
  return isAction && isWrite(step.request) ? 8 + penalty : null;
}

/** The kind of object that a value identifies, from the value's name or else from the request. */
function nounsOf({ request }: Step, name: string): readonly string[] {
  const own = wordsOf(name).filter((word) => !ID_WORD.test(word) && !WRAPPER.test(word));
  if (own.length > 0) return own;
  if (isAboutAccount(request) || nameOf(request) === "me") return ["user"];
  const path = request.path.replace(/\/(create|new|add|open)\/?(\?.*)?$/, "");
  return wordsOf(nameOf({ ...request, path })).filter((word) => word !== "create");
}

/** The words of a name, in the singular. */
function wordsOf(name: string): readonly string[] {
  const words = operationName(`x ${name.replaceAll(/[/?]/g, " ")}`)
    .split("-")
    .slice(1);
  return words.map((word) => word.replace(/ies$/, "y").replace(/(?<=..[^su])s$/, "")).filter((word) => /\D/.test(word));
}
