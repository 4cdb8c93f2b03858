/** Types and functions for sample requests, which may become operations in the target file. */

import { firstOfEach } from "../../core/grouped.ts";
import { isMap, parseJson, stepsOf } from "../../core/json.ts";
import { type Leaf, leavesOf } from "../../core/leaves.ts";
import type { Headers } from "../../model/target/operation.ts";
import { BODY_DEPTH_MAX } from "./body-depth.ts";
import type { KeyPlace } from "./key-place.ts";

/** A raw map from a target file, before validation. */
export type Written = Readonly<Record<string, unknown>>;

export interface Sample {
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  /** The body without the key. The fields of a form are stored as JSON. */
  readonly body: string;
  readonly isForm?: boolean;
  /** The caller's `setup` steps, which create the data that all of the caller's operations share. */
  readonly setup?: Written;
  /** The operation's own `setup` steps, which create a new object for each operation. */
  readonly ownSetup?: Written;
}

/** An operation that `init` has found, but has not yet tried against the service. */
export interface Candidate {
  /** The method and path, such as `POST /accounts/{id}/transfers`. */
  readonly line: string;
  readonly name: string;
  readonly key: KeyPlace;
  /** True if no idempotency key is declared. The operation is then kept only if the service is seen to honour a key. */
  readonly isGuess?: boolean;
  /** The place of the key is only assumed, so other usual places are tried too. */
  readonly isKeyAssumed?: boolean;
  /** The user chose this operation, so it stays in the file. */
  readonly isNamed?: boolean;
  /**
   * The operation is tried after the others, and only if they work. One of them may create the object that it acts on.
   */
  readonly isFurther?: boolean;
  /** The setup steps worked unchanged in a replay of recorded traffic. */
  readonly isReplayed?: boolean;
  /** The request itself worked in the replay of recorded traffic. */
  readonly hasWorked?: boolean;
  /** The operation's entry in the user's partial target file. */
  readonly own?: Written;
  /** The requests to try, the most likely first. */
  readonly samples: readonly [Sample, ...Sample[]];
  readonly success: number;
  /** The allowed values of enum fields, keyed by JSON pointer. */
  readonly choices?: Readonly<Record<string, readonly unknown[]>>;
  /** JSON pointers of optional fields that take any text. */
  readonly spareTexts?: readonly string[];
  /** Set if the operation may take no key. It is then tried without a key first. */
  readonly keyless?: Keyless;
}

interface Keyless {
  /** The body is a guess, and the handler does not read it. */
  readonly ignoresBody?: boolean;
  /** Setups that may each make an item due. Set only for a route that looks like a scheduled run. */
  readonly setups?: readonly Written[];
  /** The idempotency key header that the service's other routes read. Each setup step sends a key in it. */
  readonly keyHeader?: string | undefined;
  /** The headers that a scheduler sends to the route. */
  readonly headers?: Headers;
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

/** Returns the first unfilled `{name}` parameter in the path of the request or of its setup steps. */
export function openParameter({ path, setup, ownSetup }: Sample): string | undefined {
  const paths = leavesOf([setup, ownSetup], BODY_DEPTH_MAX).filter(({ pointer }) => pointer.endsWith("/request/path"));
  return /(?<!\$)\{[\w%.-]+\}/.exec([path, ...paths.map(({ value }) => value)].join(" "))?.[0];
}

/** Derives a kebab-case name: `orders` for `/v1/orders`, and `create-order` for `createOrder`. */
export function operationName(pathOrId: string): string {
  const parts = pathOrId.replace(/\?.*/, "").split("/");
  const last = parts.filter((part) => /^[a-z]/i.test(part)).at(-1) ?? "request";
  const words = last.replaceAll(/([a-z0-9])([A-Z])/g, "$1 $2").match(/[a-z0-9]+/gi) ?? [];
  return words.join("-").toLowerCase();
}

/** Derives a snake-case name: `order_items` for `/v1/order-items` and for `orderItems`. */
export function snakeName(pathOrId: string): string {
  return operationName(pathOrId).replaceAll("-", "_");
}

/** The singular name of a collection or a table, such as `ledger_entry` for `/ledger-entries`. */
export function thingIn(pathOrId: string): string {
  return snakeName(pathOrId).replace(/ies$/, "y").replace(/s$/, "");
}

/** Removes duplicates by the JSON of `idOf`, keeping the first of each. */
export function distinct<Item>(items: readonly Item[], idOf: (item: Item) => unknown = (item) => item): Item[] {
  return firstOfEach(items, (item) => JSON.stringify(idOf(item)));
}

/** A sorted copy, the lowest rank first. Equal ranks keep their order. */
export function ranked<Item>(items: readonly Item[], rankOf: (item: Item) => number): readonly Item[] {
  return [...items].sort((one, other) => rankOf(one) - rankOf(other));
}
