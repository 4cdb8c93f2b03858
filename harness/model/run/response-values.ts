/** Extracts and compares the values in a response body of any length and format. */

import { isDeeperThan } from "../../core/depth.ts";
import { isContainer, isMap, parseJsonWithIds, stepsOf, valueAt } from "../../core/json.ts";
import { leavesOf } from "../../core/leaves.ts";
import { orElse } from "../../core/or-else.ts";
import { type Body, sameBody } from "../target/operation.ts";
import { isVolatileField, type ResponseFields } from "./trace-ids.ts";

/** JSON that is nested more deeply is treated as plain text. */
const DEPTH_MAX = 64;

/** Returns the whole body, or the stored outline of a truncated body. Undefined if only its beginning is known. */
export function wholeText({ text, digest, outline }: Body): string | undefined {
  return digest === undefined ? text : outline;
}

/**
 * Lists the values of a JSON body by pointer. For other text, such as XML, lists the words that contain a digit, as
 * `word 1`, `word 2`, and so on.
 */
export function valuesIn(body: Body, volatile?: readonly string[]): ResponseFields {
  const document = documentIn(body);
  if (document === undefined) {
    const words = body.text.split(/[^\w-]+/).filter((word) => /\d/.test(word));
    return new Map(words.concat(body.digest ?? []).map((word, at) => [`word ${at + 1}`, word]));
  }
  const leaves = leavesOf(document, DEPTH_MAX).filter(({ pointer }) => !isVolatileField(pointer, volatile));
  return new Map(leaves.map(({ pointer, value }) => [pointer, String(value)]));
}

/** Removes the `volatile` fields, which may differ between responses, so that bodies can be compared. */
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

/** True if the bodies are certainly the same JSON value, or the same text if they are not JSON. */
export function saySame(one: Body, other: Body): boolean {
  const isWhole = one.digest === undefined && other.digest === undefined;
  return sameBody(one, other) || (isWhole && plainText(one.text) === plainText(other.text));
}

/** Returns JSON in canonical form, so that different serializations become equal. Returns other text unchanged. */
export function plainText(text: string): string {
  return canonicalJson(parseJsonWithIds(text)) ?? text;
}

/** Canonical JSON. Undefined if the value is not JSON or is nested too deeply. */
export function canonicalJson(value: unknown): string | undefined {
  return orElse(() => JSON.stringify(value, (_, inner: unknown) => (isMap(inner) ? sorted(inner) : inner)), undefined);
}

function sorted(value: object): object {
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}

function documentIn(body: Body): object | undefined {
  const document = parseJsonWithIds(wholeText(body) ?? "");
  return isContainer(document) && !isDeeperThan(document, DEPTH_MAX) ? document : undefined;
}
