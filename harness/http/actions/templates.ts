/** Turns a recorded request into templates with a placeholder at each slot. All other bytes stay as they were sent. */
import { isUtf8 } from "node:buffer";
import { parseJson } from "../../core/json.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import type { Action, Part, Template } from "./action.ts";
import { headersOf, wholeBodyOf } from "./request/exact-request.ts";
import { contentOf } from "./request/request-content.ts";
import { type Slot, withWireSlots } from "./slots.ts";

/**
 * Slots are temporarily replaced by numeric marks. A number is valid in any place, and a JSON number stays a number.
 */
const FIRST_MARK = 8_642_097_531_000_000;
const MARK = /(8642097531\d{6})/;

type Templates = Pick<Action, "method" | "path" | "headers" | "body" | "isBinary" | "compress">;

export function slotsIn(request: HttpRequest): readonly Slot[] {
  const slots: Slot[] = [];
  templatesOf(request, (slot) => void slots.push(slot));
  return slots;
}

/** If `partsOf` returns undefined, the slot keeps its value. */
export function templatesOf(request: HttpRequest, partsOf: (slot: Slot) => readonly Part[] | undefined): Templates {
  const marked: (readonly Part[])[] = [];
  const mark = (slot: Slot): string | undefined => {
    const parts = partsOf(slot);
    return parts && String(FIRST_MARK + marked.push(parts) - 1);
  };
  const cut = (text: string, escaped: (text: string) => string): Template =>
    text
      .split(MARK)
      .map((one, at) => (at % 2 === 0 ? one : { parts: marked[Number(one) - FIRST_MARK] ?? [one], escape: escaped }));
  const { method } = request;
  const { bytes, compress } = contentOf(request);
  const isBinary = !isUtf8(bytes);
  const [text, type = ""] = [wholeBodyOf(request, isBinary ? "latin1" : "utf8"), request.headers["content-type"]];
  const isJson = parseJson(text) !== undefined;
  const isForm = !isJson && type.includes("urlencoded");
  const [, host] = headersOf(request).find(([name]) => /^host$/i.test(name)) ?? [];
  const sent = Object.entries({ ...(host && { host }), ...request.headers });
  const { path, headers, body } = withWireSlots({ path: request.path, headers: sent, body: text }, mark);
  return {
    method,
    path: cut(path, (one) => encodeURIComponent(one).replaceAll("%3A", ":")),
    headers: headers.map(([name, value]) => [name, cut(value, String)]),
    body: cut(body, isForm ? encodeURIComponent : isJson ? (one) => JSON.stringify(one).slice(1, -1) : String),
    isBinary,
    compress,
  };
}
