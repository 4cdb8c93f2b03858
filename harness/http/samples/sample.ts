/** Types and functions for sample requests. */

import { firstOfEach } from "../../core/grouped.ts";
import { isMap, parseJson, stepsOf } from "../../core/json.ts";
import { type Leaf, leavesOf } from "../../core/leaves.ts";
import type { Headers } from "../../model/target/operation.ts";
import { BODY_DEPTH_MAX } from "./body-depth.ts";

/** A raw map from a target file, before validation. */
export type Written = Readonly<Record<string, unknown>>;

export interface Sample {
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  /** The body without the key. The fields of a form are stored as JSON. */
  readonly body: string;
  readonly isForm?: boolean;
}

/** The redirect statuses with which a service accepts a submitted form. */
export const REDIRECTS = [302, 303];

export type { Leaf };

/** The scalar fields of a JSON text, including nested ones. */
export function leavesIn(text: string): readonly Leaf[] {
  return leavesOf(parseJson(text), BODY_DEPTH_MAX);
}

export function nameAt(pointer: string): string {
  return stepsOf(pointer).at(-1) ?? "";
}

/**
 * Matches numbers that would change if the body were written as YAML: those beyond 2^53, and those with trailing zeros
 * such as `10.0`.
 */
const FRAGILE_NUMBER = /[:,[]\s*-?(\d[\d.]{15,}|\d+\.\d*0)\s*[,\]}]/;

/** Converts a sample to the `request` format of a target file. */
export function writtenRequest({ method, path, headers, body, isForm }: Sample): Written {
  const fields = parseJson(body);
  const content = isForm ? { form: fields } : { body: isMap(fields) && !FRAGILE_NUMBER.test(body) ? fields : body };
  return { method, path, ...(Object.keys(headers).length > 0 && { headers }), ...(body !== "" && content) };
}

/** Derives a kebab-case name: `orders` for `/v1/orders`, and `create-order` for `createOrder`. */
export function operationName(pathOrId: string): string {
  const parts = pathOrId.replace(/\?.*/, "").split("/");
  const last = parts.filter((part) => /^[a-z]/i.test(part)).at(-1) ?? "request";
  const words = last.replaceAll(/([a-z0-9])([A-Z])/g, "$1 $2").match(/[a-z0-9]+/gi) ?? [];
  return words.join("-").toLowerCase();
}

/** Removes duplicates by the JSON of `idOf`, keeping the first of each. */
export function distinct<Item>(items: readonly Item[], idOf: (item: Item) => unknown = (item) => item): Item[] {
  return firstOfEach(items, (item) => JSON.stringify(idOf(item)));
}

/** A sorted copy, the lowest rank first. Equal ranks keep their order. */
export function ranked<Item>(items: readonly Item[], rankOf: (item: Item) => number): readonly Item[] {
  return [...items].sort((one, other) => rankOf(one) - rankOf(other));
}
