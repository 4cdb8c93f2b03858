/**
 * Finds by experiment whether a webhook refers to an object that the service or its provider created. Tries each
 * operation as the delivery's `setup`, and each value of its response in each payload field that may be an id.
 */
import { randomUUID } from "node:crypto";
import { withValue } from "../../core/payload-text.ts";
import { type Leaf, leavesIn, nameAt, operationName, ranked, type Written } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { type Maker, stepsOf } from "../keyless/makers.ts";
import { ANY_REQUEST, openClient } from "../proposal/draft.ts";
import { withOtherValues } from "../proposal/setup-values.ts";
import type { Payload } from "./payload.ts";
import { doesMore, type Receiver, type Sent, sentOnce } from "./trials.ts";

/** A payload that refers to the object that its `setup` created. */
export interface Link {
  readonly payload: Payload & { readonly setup: Written };
  readonly maker: Maker;
  /** `step` names the last setup step. `pointer` is the JSON pointer to the object's id in that step's response. */
  readonly step: string;
  readonly pointer: string;
  /** The payload field that gets the object's id. */
  readonly field: string;
}

export interface Links {
  /** The baseline: the result of delivering the payload with a made-up object id. */
  readonly plain: Sent;
  /** A link with which the webhook makes a write that it does not make with an invented id. */
  readonly needed?: Link | undefined;
  /** A link whose operation and the webhook both record the same object, with an id from the provider. */
  readonly ownCall?: Link | undefined;
}

/** The location of the message id, for a sender whose messages contain only the id of their object. */
const ID_HEADER = { header: "x-event-id" };
const MAKERS_MAX = 4;
/** Each try takes about half a second. */
const TRIES_MAX = 24;
const NAMES_AN_OBJECT = /(^|-)(id|uuid|sid|reference|ref|token|number|code)$/;
const NO_VALUE = "/idemproof-none";

export async function linksOf(receiver: Receiver, payload: Payload, makers: readonly Maker[]): Promise<Links> {
  const deliver = (one: Payload) =>
    sentOnce(receiver, () => receiver.senderOf(one), { key: `\${uuid:${randomUUID()}}` });
  const plain = await deliver(payload);
  const all: Link[] = [];
  for (const maker of makers.slice(0, MAKERS_MAX))
    for (const pointer of await pointersOf(receiver, maker))
      all.push(...fieldsOf(payload).map((field) => linked(payload, field, maker, pointer)));
  // Tries the message id as the object's id only after all other fields.
  const rankOf = (link: Link): number => (hasOneName(link) ? 0 : link.field === payload.id ? 2 : 1);
  let ownCall: Link | undefined;
  for (const link of ranked(all, rankOf).slice(0, TRIES_MAX)) {
    const sent = await deliver(link.payload);
    const isBookedByBoth = plain.isAccepted && sent.placesOfSetup.some((place) => plain.places.includes(place));
    if (sent.isAccepted && isBookedByBoth && hasOneName(link) && sent.issued.includes(link.step)) ownCall ??= link;
    if (doesMore(receiver, sent, plain)) return { plain, needed: link, ownCall };
  }
  return { plain, ownCall };
}

/** The JSON pointers of the values that differ between two responses of the operation, and so may be ids. */
async function pointersOf(receiver: Receiver, maker: Maker): Promise<readonly string[]> {
  const first = { ...ANY_REQUEST, ownSetup: stepsOf(maker, "made", { value: NO_VALUE }) };
  const pointers: string[] = [];
  for await (const { ownSetup } of withOtherValues(first, (sample) => openClient(receiver, sample)))
    pointers.push(String(mapIn(ownSetup, ["made"])["value"]));
  return pointers.filter((pointer) => pointer !== NO_VALUE);
}

function fieldsOf({ body }: Payload): readonly Leaf[] {
  return leavesIn(JSON.stringify(body)).filter(
    ({ pointer, value }) => NAMES_AN_OBJECT.test(wordsOf(pointer)) || /^\$\{\w+\}$/.test(String(value)),
  );
}

function linked(payload: Payload, field: Leaf, maker: Maker, pointer: string): Link {
  const name = wordsOf(pointer).replaceAll("-", "_");
  const taken = Object.keys({ key: 1, operation: 1, message: 1, ...maker.sample.setup, ...maker.sample.ownSetup });
  const step = taken.includes(name) ? `made_${name}` : name;
  const setup = stepsOf(maker, step, { value: pointer });
  const request = mapIn(setup, [step, "request"]);
  // Copies the amount and the reference from the setup request, because a receiver may compare them with the object's.
  const shared = leavesIn(JSON.stringify(request["body"] ?? request["form"] ?? {})).filter(
    ({ value }) => typeof value === "number" || value === "${operation}",
  );
  const isField = (leaf: Leaf): boolean =>
    leaf.pointer === field.pointer || (typeof leaf.value === "string" && leaf.value === field.value);
  const text = leavesIn(JSON.stringify(payload.body)).reduce((body, leaf) => {
    if (isField(leaf)) return withValue(body, leaf.pointer, `\${${step}}`);
    const same = shared.find((one) => wordsOf(one.pointer) === wordsOf(leaf.pointer) && leaf.pointer !== payload.id);
    return same === undefined ? body : withValue(body, leaf.pointer, same.value);
  }, JSON.stringify(payload.body));
  const id = field.value === "${message}" && typeof payload.id === "string" ? ID_HEADER : payload.id;
  return { payload: { ...payload, id, body: JSON.parse(text), setup }, maker, step, pointer, field: field.pointer };
}

/**
 * Whether the payload and the response use the same field name, such as `refund_id`. A bare `id` says nothing about the
 * kind of object.
 */
function hasOneName({ field, pointer }: Link): boolean {
  return wordsOf(field) === wordsOf(pointer) && wordsOf(field) !== "id";
}

function wordsOf(pointer: string): string {
  return operationName(nameAt(pointer));
}
