/**
 * Reads and replaces the individual values ("slots") of a request: path segments, query parameters, headers, and body
 * fields.
 */

import { unescape as percentDecoded } from "node:querystring";
import { parseJson, parseJsonWithIds, valueAt } from "../../core/json.ts";
import { type Leaf, leavesOf } from "../../core/leaves.ts";
import { withValue } from "../../core/payload-text.ts";
import { REPEAT } from "../../model/target/payload-form.ts";
import { isSecretField } from "../../model/text/secret-names.ts";
import { BODY_DEPTH_MAX } from "../samples/body-depth.ts";
import type { Sample } from "../samples/sample.ts";

export interface Slot {
  readonly kind: "path" | "query" | "header" | "field";
  /**
   * For a path segment, the name is the segment before it. For `id` or a list entry, it includes the enclosing field's
   * name.
   */
  readonly name: string;
  /** For an `authorization` header, the value excludes the scheme, unless that is `Basic`. */
  readonly value: string;
}

interface WireRequest {
  readonly path: string;
  /** The names are in lower case. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: string;
}

/** Returns the slot's new value, or undefined to keep it. */
export type Change = (slot: Slot) => string | undefined;

const SCHEME = /^(?!basic )[a-z-]+ +(?=\S)/i;
/** A value in XML, or in the text of a GraphQL query. */
const IN_TEXT = /(?<=<(?:\w+:)?([\w.-]+)(?: [^<>]*)?>)[^<>]+(?=<\/)|(?<=\b(\w+)\s*[:=]\s*")[^"]+(?=")/g;
const PAIR_VALUE = /(?<=(?:^|&)([^=&]+)=)[^&]+/g;
export const COOKIE_VALUE = /(?<=(?:^|; ?)([^=; ]+)=)[^;]+/g;
const PART_VALUE = /(?<=; name="([^"]+)"\r\n\r\n).+(?=\r\n)/g;
/** Headers that are the same for all users. CSRF checks compare the first three with each other. */
const FIXED_HEADER = /^(host|origin|referer|connection|accept.*|content-.*|user-agent|sec-.*)$/;

export function slotsOf(request: Sample): readonly Slot[] {
  const slots: Slot[] = [];
  withSlots(request, (slot) => void slots.push(slot));
  return slots;
}

/** For a sample, which holds the fields of a form as JSON. */
export function withSlots(request: Sample, change: Change): Sample {
  const path = inPath(request.path, change);
  const headers = Object.entries(request.headers).map(([name, text]) => [name, inHeader(name, text, change)]);
  return { ...request, path, headers: Object.fromEntries(headers), body: inBody(request.body, "", change) };
}

/** For a request as it was sent. All other bytes stay as they are. */
export function withWireSlots({ path, headers, body }: WireRequest, change: Change): WireRequest {
  const [, type = ""] = headers.find(([name]) => name === "content-type") ?? [];
  return {
    path: inPath(path, change),
    headers: headers.map(([name, text]) => [name, FIXED_HEADER.test(name) ? text : inHeader(name, text, change)]),
    body: inBody(body, type, change),
  };
}

/**
 * Derives a slot's name from its JSON pointer: `wallet id` for `/data/wallet/id`, and `product_ids` for
 * `/product_ids/0`.
 */
export function slotName(pointer: string): string {
  const names = pointer
    .replace(REPEAT, "")
    .split(/[/[\]]/)
    .filter((one) => !/^\d*$/.test(one));
  const [last = "", outer = ""] = names.toReversed();
  return names.slice(/^_?(id|uuid)$/i.test(last) || (last === "value" && isSecretField(outer)) ? -2 : -1).join(" ");
}

/** The values of a JSON text, without rounding a 64-bit id. */
export function exactLeavesIn(body: string): readonly Leaf[] {
  return leavesOf(parseJsonWithIds(body), BODY_DEPTH_MAX);
}

function inPath(target: string, change: Change): string {
  const [path = "", query] = target.split(/\?(.*)/s);
  const segments = path.split("/").map((text, index, all) => inEncoded("path", all[index - 1] ?? "", text, change));
  const parameters = query?.replaceAll(PAIR_VALUE, (text, name) => inEncoded("query", name, text, change));
  return segments.join("/") + (parameters === undefined ? "" : `?${parameters}`);
}

function inHeader(name: string, text: string, change: Change): string {
  const [scheme = ""] = (/authorization|token/.test(name) && SCHEME.exec(text)) || [];
  const value = text.slice(scheme.length);
  return scheme + (change({ kind: "header", name, value }) ?? value);
}

function inBody(body: string, type: string, change: Change): string {
  if (parseJson(body) !== undefined) return inJson(body, change);
  if (type.includes("urlencoded"))
    return body.replaceAll(PAIR_VALUE, (text, name) => inEncoded("field", percentDecoded(name), text, change));
  if (type.includes("multipart"))
    return body.replaceAll(PART_VALUE, (value, name) => change({ kind: "field", name, value }) ?? value);
  return inText(body, change);
}

function inEncoded(kind: Slot["kind"], name: string, text: string, change: Change): string {
  const value = percentDecoded(kind === "field" ? text.replaceAll("+", " ") : text);
  const changed = value === "" ? value : (change({ kind, name, value }) ?? value);
  return changed === value ? text : changed.replaceAll(/\$\{[\w:]+\}|[^$]+/g, encoded);
}

function encoded(part: string): string {
  return part.startsWith("${") ? part : encodeURIComponent(part);
}

function inJson(body: string, change: Change): string {
  const document = parseJson(body);
  return exactLeavesIn(body).reduce((text, { pointer, value }) => {
    if (typeof value !== "string" && typeof value !== "number") return text;
    const old = String(value);
    const changed = change({ kind: "field", name: slotName(pointer), value: old }) ?? inText(old, change);
    if (changed === old) return text;
    const isNumber = /^\d+$/.test(changed) && typeof valueAt(document, pointer) === "number";
    return withValue(text, pointer, isNumber ? Number(changed) : changed);
  }, body);
}

function inText(text: string, change: Change): string {
  return text.replaceAll(
    IN_TEXT,
    (value, element?: string, name?: string) => change({ kind: "field", name: element ?? name ?? "", value }) ?? value,
  );
}
