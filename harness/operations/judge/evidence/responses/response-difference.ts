/**
 * Compares two responses. Different bytes violate only a promise of verbatim replays, because a store may serialize the
 * same JSON differently. Only different content indicates two executions or two key records.
 */

import { isMap, parseJson, pointerTo, valueAt } from "../../../../core/json.ts";
import { canonicalJson, plainText, sameSteadyBody, steadyBody } from "../../../../model/run/response-values.ts";
import { type Contract, matchesAny, matchesByCode } from "../../../../model/target/contract.ts";
import { type Body, EXCERPT_CHARACTERS, type Responded, sameBody } from "../../../../model/target/operation.ts";

export interface Difference {
  readonly kind: "other-status" | "other-body" | "other-header" | "missing-header" | "other-job";
  /** The name of the header that differs. */
  readonly header?: string;
  /** The part that differs, worded to follow "a different": `status`, `body at /amount`, or `header location`. */
  readonly what: string;
  readonly expected: string;
  readonly actual: string;
}

/**
 * Describes the first difference between two responses in their status, body, or listed `headers`. Null if they are
 * equal.
 */
export function difference(
  first: Responded,
  later: Responded,
  contract: Contract,
  headers: readonly string[],
): Difference | null {
  // If two attempts overlap, the replay may arrive first. So either response may be the replay.
  const { statuses, volatile } = contract.replay;
  if (first.status !== later.status && !matchesAny(statuses, later) && !matchesAny(statuses, first)) {
    return { kind: "other-status", what: "status", expected: String(first.status), actual: String(later.status) };
  }
  if (isGarbled(later.body, first.body) || isGarbled(first.body, later.body)) {
    const what = "body: one is JSON and the other is unreadable, as with a missing or wrong Content-Encoding";
    return { kind: "other-body", what, ...aroundDifference(first.body.text, later.body.text) };
  }
  // Skips the comparison if a response says "already done" with an error code, because it cannot equal the first
  // response.
  if (matchesByCode(statuses, later) || matchesByCode(statuses, first)) return null;
  if (contract.replay.body === "verbatim" && !sameSteadyBody(first.body, later.body, volatile)) {
    return bodyDifference(steadyBody(first.body, volatile), steadyBody(later.body, volatile));
  }
  for (const name of headers) {
    const expected = first.headers[name.toLowerCase()];
    const actual = later.headers[name.toLowerCase()];
    if (expected !== undefined && expected !== actual) {
      return {
        kind: actual === undefined ? "missing-header" : "other-header",
        header: name,
        what: `header ${name}`,
        expected,
        actual: actual ?? "no such header",
      };
    }
  }
  return null;
}

/**
 * Whether one body is binary while the other is JSON. Even a replay of the current state must be readable. Binary
 * bodies always have a digest.
 */
function isGarbled({ digest, text }: Body, readable: Body): boolean {
  return digest !== undefined && !MARKUP_START.test(text) && parseJson(readable.text) instanceof Object;
}

/** The start of JSON, XML, or HTML. */
const MARKUP_START = /^\s*[{[<]/;

/** Like `difference`, but ignores bodies that differ only in their serialization. */
export function otherResponse(first: Responded, later: Responded, contract: Contract): Difference | null {
  const found = difference(first, later, contract, []);
  return found === null || found.kind === "other-status" || sayOther(first.body, later.body, contract) ? found : null;
}

/** True if the bodies are certainly different JSON values, or different texts if they are not JSON. */
export function sayOther(first: Body, later: Body, contract?: Contract): boolean {
  const [one, other] = [steadyBody(first, contract?.replay.volatile), steadyBody(later, contract?.replay.volatile)];
  // Truncated bodies prove no difference. Only their start is recorded, and it may differ only in serialization.
  const isWhole = one.digest === undefined && other.digest === undefined;
  return !sameBody(one, other) && isWhole && plainText(one.text) !== plainText(other.text);
}

/** The first place at which two bodies differ, and what each has there. */
export function bodyDifference({ text: one }: Body, { text: other }: Body): Difference {
  const shown = { kind: "other-body", ...aroundDifference(one, other) } as const;
  const [first, second] = [parseJson(one), parseJson(other)];
  if (one === other) return { what: `body after the ${bytesOf(one)} bytes that were recorded`, ...shown };
  if (first === undefined || second === undefined) {
    return { what: `body from byte ${bytesOf(one.slice(0, commonCharacters(one, other)))} on`, ...shown };
  }
  const pointer = firstPointer(first, second);
  if (pointer === null) return { what: "body: the same JSON, serialized differently", ...shown };
  const what = pointer === "" ? "body" : `body at ${pointer}`;
  if (Math.max(one.length, other.length) <= EXCERPT_CHARACTERS) return { what, ...shown };
  return { kind: "other-body", what, ...aroundDifference(textAt(first, pointer), textAt(second, pointer)) };
}

/** Returns the JSON pointer of the first difference between two values, or null if they are equal. */
function firstPointer(one: unknown, other: unknown): string | null {
  if (canonicalJson(one) === canonicalJson(other)) return null;
  if (!(isMap(one) && isMap(other)) && !(Array.isArray(one) && Array.isArray(other))) return "";
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  for (const name of names) {
    const pointer = pointerTo(name);
    const [here, there] = [valueAt(one, pointer), valueAt(other, pointer)];
    if (here === undefined || there === undefined) return pointer;
    const below = firstPointer(here, there);
    if (below !== null) return pointer + below;
  }
  return "";
}

function textAt(document: unknown, pointer: string): string {
  return JSON.stringify(valueAt(document, pointer)) ?? "nothing";
}

/** How many characters are shown before the first difference. */
const SHOWN_BEFORE = 40;

/** Both texts. Long texts are cut to the part around their first difference. */
function aroundDifference(one: string, other: string): { readonly expected: string; readonly actual: string } {
  const from = Math.max(0, commonCharacters(one, other) - SHOWN_BEFORE);
  const isShort = Math.max(one.length, other.length) <= EXCERPT_CHARACTERS;
  return { expected: excerptFrom(one, isShort ? 0 : from), actual: excerptFrom(other, isShort ? 0 : from) };
}

function excerptFrom(text: string, from: number): string {
  const until = from + EXCERPT_CHARACTERS;
  return `${from > 0 ? "…" : ""}${text.slice(from, until)}${until < text.length ? "…" : ""}`;
}

function commonCharacters(one: string, other: string): number {
  let count = 0;
  while (count < one.length && one[count] === other[count]) count += 1;
  return count;
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
