/** The responses from which Idemproof learns how a service says no, and their fields. */

import { isMap, parseJson, pointerTo } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { onceFor } from "../../../core/once-for.ts";
import { type Body, type Responded, withoutIds } from "../operation.ts";

/**
 * Why a request did not do its work.
 *
 * - `failed`: a statement or call of it failed.
 * - `declined`: its provider declined it.
 * - `invalid`: it had a wrong value, or the state did not allow it.
 * - `repeat`: it had run before.
 * - `mismatch`: its key belonged to another payload.
 * - `in-flight`: its first attempt was still running.
 */
export type Cause = "failed" | "declined" | "invalid" | "repeat" | "mismatch" | "in-flight";

export interface Idle {
  readonly cause: Cause;
  readonly response: Responded;
}

/** What one route responds. */
export interface RouteSample {
  /** The responses to one request, each time that it did its work. */
  readonly successes: readonly [Responded, ...Responded[]];
  readonly idle: readonly Idle[];
}

/** Stands for the value of a list or a map. */
export const CONTAINER = "{…}";
/** An envelope has its code near the top, as in `/head/result/code`. */
const DEPTH_MAX = 3;

/** The fields of a JSON object that are neither null nor empty, as texts by their pointers. */
export function filledIn({ body }: Responded): ReadonlyMap<string, string> {
  return filledInBody(body);
}

const filledInBody = onceFor((body: Body) => new Map(fieldsBelow(parseJson(body.outline ?? body.text), "", DEPTH_MAX)));

function fieldsBelow(document: unknown, parent: string, depth: number): readonly (readonly [string, string])[] {
  if (!isMap(document) || depth === 0) return [];
  return Object.entries(document).flatMap(([name, value]) => {
    const [pointer, text] = [parent + pointerTo(name), filledText(value)];
    return text === undefined ? [] : [[pointer, text] as const, ...fieldsBelow(value, pointer, depth - 1)];
  });
}

export function filledText(value: unknown): string | undefined {
  if (value === undefined || value === null || value === "") return undefined;
  if (typeof value !== "object") return String(value);
  return Object.keys(value).length > 0 ? CONTAINER : undefined;
}

/** Whether a value has the form of a code or a flag, such as `-32000`, `A0410`, or `NO_FUNDS`. A sentence, an id, and a time do not. */
export function isCode(value: string): boolean {
  return /^[a-z_.-]{0,48}(\d{1,9}|10\d{8}|\d{1,4}[_.-]\d{1,4})?$/i.test(value);
}

/** Whether a value is one that many envelopes use for a success. */
export function isUsualYes(value: string): boolean {
  return /^(true|0+|20\d|ok|success)$/i.test(value);
}

/** A text that is equal for two responses that differ only in ids and numbers. */
export function wordingOf({ body }: Responded): string {
  return wordingOfBody(body);
}

const wordingOfBody = onceFor((body: Body): string => {
  const fields = leavesOf(parseJson(body.text)).map(({ pointer, value }) => `${pointer} ${withoutIds(String(value))}`);
  return fields.length > 0 ? fields.sort().join() : withoutIds(body.text);
});

export function isOk({ status }: Responded): boolean {
  return status >= 200 && status < 300;
}

/** Whether a success may come from a service that refuses inside a 2xx. A 201 with nothing but its object does not. */
export function mayHaveEnvelope(success: Responded): boolean {
  if (success.status === 200) return isMap(parseJson(success.body.outline ?? success.body.text));
  return [...filledIn(success)].some(
    ([pointer, value]) => isTop(pointer) && (isUsualYes(value) || value === CONTAINER),
  );
}

export function isTop(pointer: string): boolean {
  return pointer.lastIndexOf("/") === 0;
}
