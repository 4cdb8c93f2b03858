/** The values of a response by their place, for a body of any length and format. */

import { isDeeperThan } from "../../core/depth.ts";
import { isContainer, parseJsonWithIds, stepsOf, valueAt } from "../../core/json.ts";
import { leavesOf } from "../../core/leaves.ts";
import { type Body, sameBody } from "../target/operation.ts";
import { isVolatileField, type ResponseFields } from "./trace-ids.ts";

/** Deeper JSON is read as a text. */
const DEPTH_MAX = 64;

/** The whole body or its outline. Undefined: only its beginning is known. */
export function wholeText({ text, digest, outline }: Body): string | undefined {
  return digest === undefined ? text : outline;
}

/** JSON has its values at pointers. In other text, such as XML, the words with a digit are numbered. */
export function valuesIn(body: Body, volatile?: readonly string[]): ResponseFields {
  const document = documentIn(body);
  if (document === undefined) {
    const words = body.text.split(/[^\w-]+/).filter((word) => /\d/.test(word));
    return new Map(words.concat(body.digest ?? []).map((word, at) => [`word ${at + 1}`, word]));
  }
  const leaves = leavesOf(document, DEPTH_MAX).filter(({ pointer }) => !isVolatileField(pointer, volatile));
  return new Map(leaves.map(({ pointer, value }) => [pointer, String(value)]));
}

/** The body with nothing in its volatile fields, for a comparison. */
export function steadyBody(body: Body, volatile: readonly string[] = []): Body {
  const document = volatile.length > 0 ? documentIn(body) : undefined;
  if (document === undefined) return body;
  for (const field of volatile) {
    const parent = valueAt(document, field.slice(0, field.lastIndexOf("/")));
    if (isContainer(parent)) Reflect.deleteProperty(parent, stepsOf(field).at(-1) ?? "");
  }
  const text = JSON.stringify(document);
  return { text, bytes: text.length };
}

export function sameSteadyBody(one: Body, other: Body, volatile?: readonly string[]): boolean {
  return sameBody(one, other) || sameBody(steadyBody(one, volatile), steadyBody(other, volatile));
}

function documentIn(body: Body): object | undefined {
  const document = parseJsonWithIds(wholeText(body) ?? "");
  return isContainer(document) && !isDeeperThan(document, DEPTH_MAX) ? document : undefined;
}
