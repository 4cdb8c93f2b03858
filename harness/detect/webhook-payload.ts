/** Turns a saved webhook payload into a delivery: each message gets an id of its own, and is about a new object. */
import { Failure } from "../core/fail.ts";
import { parseJson, valueAt } from "../core/json.ts";
import { isMap, leavesIn, operationName, type Written } from "./sample.ts";

export interface Payload {
  readonly name: string;
  /** The JSON pointer of the message's id. */
  readonly id: string;
  readonly body: Written;
  /** Null: the payload does not show its sender. */
  readonly scheme: "stripe" | null;
}

const MESSAGE_IDS = [
  "/event_id",
  "/eventId",
  "/message_id",
  "/messageId",
  "/notification_id",
  "/id",
  "/event/id",
  "/uuid",
];
const TYPES = ["/type", "/event_type", "/eventType", "/event", "/topic", "/event/type"];
const OBJECT_IDS = ["/data/object/id", "/data/id", "/resource/id", "/object/id", "/payload/id"];
/** Fields in which a receiver expects the shop's own reference. */
const REFERENCE = /\/(reference|description)$/;

/** A file without `openapi` that has the id and the type of an event. */
export function isPayload(text: string): boolean {
  const value = parseJson(text);
  return isMap(value) && !("openapi" in value) && [MESSAGE_IDS, TYPES].every((some) => textAt(value, some));
}

export function payloadIn(file: string, text: string): Payload {
  const value = parseJson(text);
  if (!isMap(value))
    throw new Failure(
      "usage",
      `${file}: found ${text.trim() === "" ? "no text" : "no JSON object"}, expected the body of one webhook`,
    );
  const id = textAt(value, MESSAGE_IDS);
  if (id === undefined)
    throw new Failure(
      "usage",
      `${file}: found no id of the message, expected a text at ${MESSAGE_IDS.slice(0, 2).join(", ")}, or /id: every delivery of one message must have the same`,
    );
  const object = textAt(value, OBJECT_IDS);
  const reference = leavesIn(text).find((leaf) => REFERENCE.test(leaf.pointer) && typeof leaf.value === "string");
  const marked = object ?? reference?.pointer;
  const [messageId, objectId] = [id, marked].map((pointer) => pointer && valueAt(value, pointer));
  const changed = (one: unknown, name = ""): unknown => {
    if (Array.isArray(one)) return one.map((item) => changed(item));
    if (isMap(one)) return Object.fromEntries(Object.entries(one).map(([key, item]) => [key, changed(item, key)]));
    if (name === "livemode") return false;
    if (typeof one !== "string") return one;
    if (one === messageId) return "${message}";
    if (one === objectId) return "${operation}";
    return /secret$/i.test(name) ? "secret" : one.replaceAll("${", () => "$${");
  };
  const type = String(valueAt(value, textAt(value, TYPES) ?? "/none") ?? "event");
  const scheme = value["object"] === "event" ? "stripe" : null;
  return { name: operationName(type.replaceAll("/", ".")), id, body: changed(value) as Written, scheme };
}

function textAt(value: Written, pointers: readonly string[]): string | undefined {
  return pointers.find((pointer) => typeof valueAt(value, pointer) === "string");
}
