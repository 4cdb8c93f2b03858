/** Finds an event's envelope fields, its type and time, by their usual names. A target file does not declare them. */
import { parseJson, pointerTo, valueAt } from "../../../core/json.ts";

const TYPE = /^(type|event|event_?(type|name)|topic|kind|action)$/i;
const TIME =
  /^(created|updated|occurred|happened|modified|sent|event)(_?(at|on|time|timestamp|date))?$|^(time|timestamp|ts|date)$/i;
const TYPE_HEADER = /^(x-.+-(event|topic)|ce-type)$/i;
const DEPTH_MAX = 3;

export const UNKNOWN_TYPE = "idemproof.unknown";

/** Returns undefined if the body has no top-level type field. */
export function typeFieldIn(body: unknown): string | undefined {
  const [name] = entriesOf(body).find(([key, value]) => TYPE.test(key) && typeof value === "string") ?? [];
  return name === undefined ? undefined : pointerTo(name);
}

export function isTypeHeader(name: string): boolean {
  return TYPE_HEADER.test(name);
}

/** Returns JSON pointers to the event's timestamp fields, including those of nested objects. */
export function timeFieldsIn(body: unknown, depth = 1): readonly string[] {
  return entriesOf(body).flatMap(([name, value]) => {
    if (typeof value !== "object") return TIME.test(name) ? pointerTo(name) : [];
    return depth < DEPTH_MAX ? timeFieldsIn(value, depth + 1).map((inner) => pointerTo(name) + inner) : [];
  });
}

/** Splits a message's values into its envelope (event type and timestamps) and its content (the rest). */
export function valuesIn(text: string): { readonly envelope: readonly string[]; readonly content: readonly string[] } {
  const body = parseJson(text);
  const fields = [typeFieldIn(body) ?? [], timeFieldsIn(body)].flat();
  const envelope = fields.map((field) => String(valueAt(body, field)));
  const top = entriesOf(body).flatMap(([name, value]) => (/^(object|api_version|livemode)$/.test(name) ? [] : [value]));
  return { envelope, content: top.flatMap(scalarsIn).filter((value) => !envelope.includes(value)) };
}

function scalarsIn(value: unknown): readonly string[] {
  if (typeof value === "object") return Object.values(value ?? {}).flatMap(scalarsIn);
  return typeof value === "boolean" ? [] : [String(value)];
}

function entriesOf(value: unknown): readonly (readonly [string, unknown])[] {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}
