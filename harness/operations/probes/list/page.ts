/** One page of a list: its rows, and what it says about further pages. */

import { isMap, pointerTo, valueAt } from "../../../core/json.ts";
import { type Leaf, leavesOf } from "../../../core/leaves.ts";
import type { Headers } from "../../../model/target/operation.ts";

export interface Page {
  /** The path, including its query string. */
  readonly path: string;
  readonly rowsAt: string | undefined;
  readonly rows: readonly unknown[];
  readonly document: unknown;
  readonly headers: Headers;
  /** The page's metadata: all body values outside the rows, and the response headers under the pointer `/headers`. */
  readonly facts: readonly Leaf[];
}

/** Matches the JSON pointer of an id field. */
export const ID_NAME = /[/_-](id|uid|uuid|guid|sid|pk)$|(Id|ID)$/;

const ENVELOPES_MAX = 6;
const BACKWARDS = /prev|before/i;

/** `given` is the JSON pointer to the rows. By default, the longest array of objects is used. */
export function pageOf(path: string, document: unknown, headers: Headers, given?: string): Page {
  const [longest] = listsIn(document).toSorted((one, other) => other.rows.length - one.rows.length);
  const rowsAt = given ?? longest?.pointer;
  const found = rowsAt === undefined ? [] : valueAt(document, rowsAt);
  const facts = [...leavesOf(without(document, found, ENVELOPES_MAX)), ...leavesOf({ headers })];
  return { path, rowsAt, rows: Array.isArray(found) ? found : [], document, headers, facts };
}

function without(value: unknown, rows: unknown, depth: number): unknown {
  if (value === rows || depth === 0) return {};
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, without(one, rows, depth - 1)]));
}

/** Returns the arrays that may hold the rows. Arrays of links are excluded. */
export function listsIn(value: unknown, pointer = ""): readonly { pointer: string; rows: readonly unknown[] }[] {
  if (Array.isArray(value))
    return value.every((row) => isMap(row) && !("rel" in row)) ? [{ pointer, rows: value }] : [];
  if (!isMap(value) || pointer.split("/").length > ENVELOPES_MAX) return [];
  return Object.entries(value).flatMap(([name, one]) => listsIn(one, pointer + pointerTo(name)));
}

/** The address of the next page: in a `Link` header (RFC 8288), or in the body. */
export function nextLinkOf({ headers, facts }: Page): string | undefined {
  for (const [, address, parameters = ""] of (headers["link"] ?? "").matchAll(/<([^<>]*)>([^<]*)/g))
    if (/;\s*rel\s*=\s*("[^"]*\b)?next\b/i.test(parameters)) return address;
  const beside = facts.find(({ pointer, value }) => pointer.endsWith("/rel") && value === "next")?.pointer.slice(0, -3);
  const named = facts.filter(({ pointer }) => /next/i.test(pointer) || (beside && pointer.startsWith(beside)));
  return named.map(({ value }) => String(value)).find((text) => /^https?:\/\/|\?.*=|^\/[a-z\d_-]+\//.test(text));
}

/** Returns undefined if the page does not say whether another page follows. */
export function hasMore(page: Page): boolean | undefined {
  const facts = page.facts.filter(({ pointer }) => !BACKWARDS.test(pointer));
  const flag = facts.find(({ pointer, value }) => typeof value === "boolean" && /more|next|truncated/i.test(pointer));
  if (flag) return flag.value === true;
  if (nextLinkOf(page) !== undefined) return true;
  const cursors = facts.filter(({ pointer }) =>
    /next[_-]?(page)?[_-]?(cursor|(continuation[_-]?)?token|marker|offset|ur[il]|link)?$/i.test(pointer),
  );
  return cursors.length === 0 ? undefined : cursors.some(({ value }) => Boolean(value));
}

export function parametersOf(path: string): URLSearchParams {
  return new URLSearchParams(/\?(.*)/s.exec(path)?.[1]);
}

export function withParameter(path: string, name: string, value: unknown): string {
  const parameters = parametersOf(path);
  parameters.set(name, String(value));
  return `${path.replace(/\?.*/s, "")}?${parameters}`;
}
