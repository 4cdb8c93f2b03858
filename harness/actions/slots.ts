/**
 * Reads and replaces the individual values ("slots") of a request: path segments, query parameters, headers, and body
 * fields.
 */

import { unescape as percentDecoded } from "node:querystring";
import { parseJson } from "../core/json.ts";
import { withValue } from "../core/payload-text.ts";
import { leavesIn, type Sample } from "../detect/sample.ts";
import { REPEAT } from "../model/target/payload-form.ts";
import { isSecretField } from "../model/target/secret-names.ts";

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

/** Returns the slot's new value, or undefined to keep it. */
type Change = (slot: Slot) => string | undefined;

const SCHEME = /^(?!basic )[a-z-]+ +(?=\S)/i;
/** A value in XML, or in the text of a GraphQL query. */
const IN_TEXT = /(?<=<(?:\w+:)?([\w.-]+)(?: [^<>]*)?>)[^<>]+(?=<\/)|(?<=\b(\w+)\s*[:=]\s*")[^"]+(?=")/g;

export function slotsOf(request: Sample): readonly Slot[] {
  const slots: Slot[] = [];
  withSlots(request, (slot) => void slots.push(slot));
  return slots;
}

export function withSlots(request: Sample, change: Change): Sample {
  const [path = "", query] = request.path.split(/\?(.*)/s);
  const inUrl = (kind: Slot["kind"], name: string, text: string): string => {
    const value = percentDecoded(text);
    const changed = value === "" ? value : (change({ kind, name, value }) ?? value);
    return changed === value ? text : changed.replaceAll(/\$\{[\w:]+\}|[^$]+/g, encoded);
  };
  const segments = path.split("/").map((text, index, all) => inUrl("path", all[index - 1] ?? "", text));
  const parameters = query?.replaceAll(/(?<=(?:^|&)([^=&]+)=)[^&]+/g, (text, name) => inUrl("query", name, text));
  const headers = Object.entries(request.headers).map(([name, text]) => {
    const [scheme = ""] = (/authorization|token/.test(name) && SCHEME.exec(text)) || [];
    const value = text.slice(scheme.length);
    return [name, scheme + (change({ kind: "header", name, value }) ?? value)];
  });
  return {
    ...request,
    path: segments.join("/") + (parameters === undefined ? "" : `?${parameters}`),
    headers: Object.fromEntries(headers),
    body: parseJson(request.body) === undefined ? inText(request.body, change) : inJson(request.body, change),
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

function encoded(part: string): string {
  return part.startsWith("${") ? part : encodeURIComponent(part);
}

function inJson(body: string, change: Change): string {
  return leavesIn(body).reduce((text, { pointer, value }) => {
    if (typeof value !== "string" && typeof value !== "number") return text;
    const old = String(value);
    const changed = change({ kind: "field", name: slotName(pointer), value: old }) ?? inText(old, change);
    if (changed === old) return text;
    return withValue(text, pointer, typeof value === "number" && /^\d+$/.test(changed) ? Number(changed) : changed);
  }, body);
}

function inText(text: string, change: Change): string {
  return text.replaceAll(
    IN_TEXT,
    (value, element?: string, name?: string) => change({ kind: "field", name: element ?? name ?? "", value }) ?? value,
  );
}
