/**
 * Sends each recorded step again, to learn whether it can be repeated for every operation. The other steps run once per
 * caller, such as a login, a sign-up, or creating a user's only wallet.
 */

import { offersIn } from "../../http/actions/offers.ts";
import { isId } from "../../http/actions/origins.ts";
import { isAboutAccount, isLogin, isWrite, nameOf } from "../../http/actions/request/routes.ts";
import { type Slot, slotName, slotsOf } from "../../http/actions/slots.ts";
import { isLasting } from "../../http/samples/lasting-resources.ts";
import type { Leaf, Sample } from "../../http/samples/sample.ts";
import { hasKey } from "../../journeys/recordings/linking/keyed.ts";
import { hasWorked, type Player } from "../../journeys/recordings/linking/player.ts";
import { isSecretSlot } from "../../journeys/recordings/linking/secrets.ts";
import type { Linked, Step } from "../../journeys/recordings/linking/step.ts";
import {
  marksOf,
  mayName,
  shortIdsOf,
  type Texts,
  textsByField,
  uniqueValuesOf,
  variantsOf,
  withTexts,
} from "../../journeys/recordings/linking/unique-values.ts";
import { withNewNumbers } from "../proposal/used-up.ts";

export interface Role {
  /** The values that the service accepts only once. Later requests may refer to the object by them. */
  readonly unique: readonly string[];
  /** The replacements that make those values fresh in an operation's `setup`. */
  readonly marks: Texts;
  readonly isShared: boolean;
  /** Set if the step opens or fills a shared wallet: its request, with enough funds for a run. */
  readonly funded?: Sample;
}

export type Roles = ReadonlyMap<Step, Role>;

const SINGLE_TRIES_MAX = 5;
const NO_MARKS: Texts = new Map();

export async function rolesOf(steps: readonly Step[], player: Player): Promise<Roles> {
  const credentials = steps.flatMap(credentialSteps);
  const roles = await rolesWith(steps, credentials, player);
  // A guest's session does not count as the caller's credential if a later request uses it up, as a payment uses up a
  // basket.
  const usedUp = steps
    .filter((one) => isWrite(one.request) && !isAboutAccount(one.request) && !credentials.includes(one))
    .filter((one) => roles.get(one)?.isShared && roles.get(one)?.unique.length === 0)
    .flatMap(credentialSteps);
  const lasting = [...new Set(credentials)];
  for (const step of steps.some(hasKey) ? [] : new Set(usedUp))
    if (isWrite(step.request) && !isAboutAccount(step.request) && (await isRepeatable(step, NO_MARKS, player)))
      lasting.splice(lasting.indexOf(step), 1);
  return credentials.every((one) => lasting.includes(one)) ? roles : rolesWith(steps, lasting, player);
}

async function rolesWith(steps: readonly Step[], credentials: readonly Step[], player: Player): Promise<Roles> {
  const roles = new Map<Step, Role>();
  for (const step of steps) {
    const hasOwnParent = parentsOf(step, roles).some((one) => !roles.get(one)?.isShared);
    const role = await roleOf(step, steps.slice(steps.indexOf(step) + 1), hasOwnParent, player);
    roles.set(step, credentials.includes(step) ? { ...role, marks: NO_MARKS, isShared: true } : role);
  }
  for (const step of steps.toReversed())
    for (const parent of roles.get(step)?.isShared ? parentsOf(step, roles) : [])
      roles.set(parent, { unique: roles.get(parent)?.unique ?? [], marks: NO_MARKS, isShared: true });
  return roles;
}

/** The earlier steps that give this step a value, or create an object that it refers to. */
export function parentsOf(step: Linked, roles: Roles): readonly Step[] {
  const values = valuesOf(step.request);
  const all = [...roles.keys()];
  const earlier = all.slice(0, [...all, step].indexOf(step));
  const makers = values.flatMap((value) => earlier.find((one) => roles.get(one)?.unique.includes(value)) ?? []);
  return [...step.links.map((link) => link.step), ...makers];
}

/** Whether the service treats the step as a new request after these replacements. */
export async function isRepeatable(step: Step, texts: Texts, player: Player): Promise<boolean> {
  return (await repeated(step, texts, player)) === "new";
}

/** `odd` means that the request worked, but the service may have treated it as a duplicate. */
async function repeated(step: Step, texts: Texts, player: Player): Promise<"new" | "odd" | "unfunded" | "refused"> {
  const reply = await player.send({ request: withTexts(step.request, texts), links: step.links });
  if (!hasWorked(step.request, reply, step.reply))
    return reply.status === 402 || /insufficient/i.test(reply.body) ? "unfunded" : "refused";
  const sent = [...step.links.flatMap((link) => link.step.offers.map(({ value }) => value)), ...valuesOf(step.request)];
  const made = step.offers.filter(({ name, value }) => isId(name) && !sent.includes(value));
  const again = offersIn(reply);
  const old = made.filter(({ name, value }) => again.some((one) => one.name === name && one.value === value));
  if (old.some(({ name }) => /^((data|result) )?id$/.test(name))) return "refused";
  return reply.status !== step.reply.status || (made.length > 0 && old.length === made.length) ? "odd" : "new";
}

async function roleOf(step: Step, later: readonly Step[], hasOwnParent: boolean, player: Player): Promise<Role> {
  const { request } = step;
  if (isAboutAccount(request))
    return { unique: isLogin(request) ? [] : uniqueValuesOf(request), marks: NO_MARKS, isShared: true };
  const plain = { unique: [], marks: NO_MARKS, isShared: !hasOwnParent };
  if (!isWrite(request)) return plain;
  const again = await repeated(step, NO_MARKS, player);
  if (again === "new" || again === "unfunded") return { ...plain, isShared: false };
  const isLastingThing = isLasting(nameOf(request).replace(/s$/, ""));
  const likely = uniqueValuesOf(request).map((one) => [one]);
  let unique = await uniqueIn(step, likely, player);
  if (unique.length === 0 && again === "refused" && !hasOwnParent) {
    if (await takesNumber(step, later, player)) return { ...plain, isShared: false };
    // Later requests refer to the object by the number that the client chose for it.
    for (const id of shortIdsOf(request))
      if (await isRepeatable(step, variantsOf([id]), player)) return { ...plain, unique: [id] };
    // Does not vary the other fields of a wallet or an account. They hold its kind or currency, on which later requests
    // rely.
    if (!isLastingThing) unique = await uniqueIn(step, textsByField(request), player);
  }
  if (unique.length === 0) return { ...plain, isShared: plain.isShared && again === "refused" };
  const isNamedLater = later.some(
    (one) => nameOf(one.request) !== nameOf(request) && valuesOf(one.request).some((value) => unique.includes(value)),
  );
  const marks = marksOf(request, unique, isNamedLater ? "${operation}" : "${key}");
  const staysOne = isNamedLater && isLastingThing;
  const isOwn = !staysOne && (await isRepeatable(step, marks, player));
  return isOwn ? { unique, marks, isShared: false } : { unique, marks: NO_MARKS, isShared: true };
}

/** Whether the step becomes repeatable with `${number}` as one of its ids. If so, updates `step.request`. */
async function takesNumber(step: Step, later: readonly Step[], player: Player): Promise<boolean> {
  const others = later.map(({ request }) => request).filter((one) => nameOf(one) !== nameOf(step.request));
  const named = others.flatMap(slotsOf);
  // Whether a later request refers to this id. An equal single digit in another field is not enough, because it may be
  // chance.
  const names = (slot: Slot, { pointer, value }: Leaf): boolean =>
    slot.value === String(value) &&
    (slot.kind !== "field" || slot.name.endsWith(slotName(pointer)) || (slot.value.length > 1 && mayName(slot)));
  const isFree = (leaf: Leaf): boolean => !named.some((slot) => names(slot, leaf));
  for (const request of withNewNumbers(step.request, isFree)) {
    const isNew = (): Promise<boolean> => isRepeatable({ ...step, request }, NO_MARKS, player);
    if (!(await isNew()) || !(await isNew())) continue;
    step.request = request;
    return true;
  }
  return false;
}

/**
 * Finds the first group of values that must change for the request to count as new. If no single group is enough, tries
 * all together.
 */
async function uniqueIn(
  step: Step,
  groups: readonly (readonly string[])[],
  player: Player,
): Promise<readonly string[]> {
  const singles = groups.slice(0, SINGLE_TRIES_MAX);
  for (const values of groups.length > 1 ? [...singles, [...new Set(groups.flat())]] : singles)
    if (await isRepeatable(step, variantsOf(values), player)) return values;
  return [];
}

/** The earlier steps that supply the credentials in this request's headers. */
function credentialSteps({ request, links }: Step): readonly Step[] {
  const texts = slotsOf(request).filter((slot) => slot.kind === "header" && isSecretSlot(slot));
  return links.filter(({ name }) => texts.some(({ value }) => value.includes(`\${${name}}`))).map(({ step }) => step);
}

/** The values in a request. For a `Basic` header, the value is its user name. */
function valuesOf(request: Sample): readonly string[] {
  return slotsOf(request).map(({ value }) =>
    /^basic /i.test(value) ? Buffer.from(value.slice(6), "base64").toString().replace(/:.*/s, "") : value,
  );
}
