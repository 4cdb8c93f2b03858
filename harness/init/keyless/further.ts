/**
 * An additional request, such as `POST /orders/1/cancel`, acts on an object that an earlier request created. The
 * earlier request becomes its `setup`.
 */
import { withValue } from "../../core/payload-text.ts";
import {
  type Candidate,
  leavesIn,
  nameAt,
  ranked,
  type Sample,
  snakeName,
  thingIn,
  type Written,
} from "../../http/samples/sample.ts";
import { OPERATION } from "../proposal/spots.ts";
import { type Maker, stepsOf } from "./makers.ts";

/** One way to refer to a new object, with the setup that creates it. */
interface Link {
  readonly text: string;
  readonly ownSetup: Written;
}

/** Adds linked variants of the request, to be tried against the service. The original request comes last. */
export function linked(candidate: Candidate, makers: readonly Maker[]): Candidate {
  const { samples, keyless } = candidate;
  if (keyless?.setups !== undefined)
    return { ...candidate, keyless: { ...keyless, setups: makers.map((one) => stepsOf(one, "item")) } };
  // Longer paths come first, because they create the most deeply nested object.
  const [first, ...others] = ranked(makers, ({ sample }) => -sample.path.length).flatMap((maker) => [
    ...byPath(samples[0], maker),
    ...byField(samples[0], maker),
  ]);
  return first === undefined ? candidate : { ...candidate, samples: [first, ...others, ...samples] };
}

function byPath(sample: Sample, maker: Maker): readonly Sample[] {
  const [made, own] = [collectionOf(maker), sample.path.split("/")];
  const id = own[made.length]?.replace(/\?.*/, "");
  if (!id || !made.every((part, index) => part === own[index] || part.includes("${"))) return [];
  const rest = sample.path.slice(own.slice(0, made.length).join("/").length + 1 + id.length);
  return linksTo(id, maker).map(({ text, ownSetup }) => ({
    ...sample,
    path: `${made.join("/")}/${text}${rest}`,
    ownSetup,
  }));
}

/** Links by a body field, such as `order_id` after `POST /orders`. */
function byField(sample: Sample, maker: Maker): readonly Sample[] {
  const field = leavesIn(sample.body).find(({ pointer }) => isIdOf(nounOf(maker), nameAt(pointer)));
  if (field === undefined) return [];
  return linksTo(String(field.value), maker).map(({ text, ownSetup }) => ({
    ...sample,
    body: withValue(sample.body, field.pointer, text),
    ownSetup,
  }));
}

/** `id` is the id in the example request. Either the client chooses such an id, or the response returns it. */
function linksTo(id: string, maker: Maker): readonly Link[] {
  const { sample, key, response = '{"id":1}' } = maker;
  const noun = nounOf(maker);
  const chosen = (body: string): Link => ({
    text: OPERATION,
    ownSetup: stepsOf({ ...maker, sample: { ...sample, body } }, noun),
  });
  if (sample.method === "PUT") return [chosen(sample.body)];
  const field = leavesIn(sample.body).find(({ value }) => value === id);
  const ids = leavesIn(response).filter(({ pointer }) => /\/(uu)?id$/.test(pointer) || isIdOf(noun, nameAt(pointer)));
  const [returned] = ranked(ids, ({ pointer }) => pointer.split("/").length);
  const step = `${noun}_id`;
  return [
    ...(field ? [chosen(withValue(sample.body, field.pointer, OPERATION))] : []),
    ...(returned ? [{ text: `\${${step}}`, ownSetup: stepsOf(maker, step, { value: returned.pointer }) }] : []),
    ...((key && "body" in key) || sample.body.includes(`"${OPERATION}"`) ? [chosen(sample.body)] : []),
  ];
}

function collectionOf({ sample: { method, path } }: Maker): readonly string[] {
  const parts = path.replace(/\/?(\?.*)?$/, "").split("/");
  return method === "PUT" ? parts.slice(0, -1) : parts;
}

function nounOf(maker: Maker): string {
  return thingIn(collectionOf(maker).join("/"));
}

function isIdOf(noun: string, field: string): boolean {
  return snakeName(field) === `${noun}_id`;
}
