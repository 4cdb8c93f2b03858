/**
 * Turns a saved webhook payload into a delivery template, in which each message gets a unique id and refers to a new
 * object.
 */

import { Failure } from "../../core/fail.ts";
import { isMap, parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { checkDepth } from "../../http/samples/body-depth.ts";
import { leavesIn, nameAt, operationName, type Sample, type Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { Scheme } from "../../model/target/signature.ts";
import { withBody } from "../../operations/detect/given-request.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { idHeaderOf, schemeIn } from "../guessing/webhook-sender.ts";

export interface Payload {
  readonly name: string;
  /** The location of the message id: a JSON pointer, or a header. */
  readonly id: string | { readonly header: string };
  readonly body: Written;
  /** Null if neither the payload nor the code shows the sender. */
  readonly scheme: Scheme | null;
  readonly setup?: Written;
  readonly headers?: Headers;
  readonly isForm?: boolean;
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
const OBJECT_IDS = [
  "/data/object/id",
  "/data/id",
  "/resource/id",
  "/object/id",
  "/payload/id",
  "/payload/payment/entity/id",
];
const FORM = /^\s*[\w%.[\]-]+=/;
/** Matches payload fields in which a provider returns the service's own reference. */
const REFERENCE = /\/(reference|description)$/;

/**
 * Whether the text is a webhook payload: JSON without `openapi` that shows its sender, or has an event's id and type.
 */
export function isPayload(text: string): boolean {
  const value = parseJson(text);
  return (
    isMap(value) &&
    !("openapi" in value) &&
    (senderOf(value) !== null || [MESSAGE_IDS, TYPES].every((some) => textAt(value, some)))
  );
}

/** Excludes a route with a `url` in its body, because it manages the webhooks that the service itself sends. */
export function isWebhookRoute({ method, path, body }: Pick<Sample, "method" | "path" | "body">): boolean {
  const isReceiver = /(\b|web)hooks?(\/[\w-]+)?\/?$/i.test(path) && !path.includes("{");
  return method === "POST" && isReceiver && !/"\w*ur[li]":/i.test(body);
}

export function hasMessageId({ path, body }: Sample, files: ProjectFiles): boolean {
  const value = parseJson(body);
  if (!isMap(value)) return false;
  return (textAt(value, MESSAGE_IDS) ?? idHeaderOf(schemeIn(files, path), files) ?? ownId(body, path)) !== undefined;
}

/**
 * Parses the payload `text` from `file`. `files` is the receiver's code. `route` is the webhook's path, if the user
 * gave it.
 */
export function payloadIn(file: string, text: string, files: ProjectFiles, route = ""): Payload {
  checkDepth(text, file);
  if (FORM.test(text)) {
    const { body } = withBody({ method: "POST", path: route, headers: {}, body: "" }, text);
    return { ...payloadIn(file, body, files, route), isForm: true };
  }
  const value = parseJson(text);
  if (!isMap(value))
    throw new Failure(
      "usage",
      `${file}: found ${text.trim() === "" ? "no text" : "no JSON object and no form"}, expected the body of one webhook`,
    );
  const shape = isMap(valueAt(value, "/data/object")) ? "stripe" : "";
  const scheme = senderOf(value) ?? schemeIn(files, `${route} ${file} ${shape}`);
  const header = idHeaderOf(scheme, files);
  // Shopify sends the object itself as the body, so `/id` identifies the object and not the message.
  const isObject = senderOf(value) === "shopify";
  const id =
    (isObject ? undefined : textAt(value, MESSAGE_IDS)) ?? (header === undefined ? ownId(text, route) : { header });
  if (id === undefined)
    throw new Failure(
      "usage",
      `${file}: found no id of the message, expected a text at ${MESSAGE_IDS.slice(0, 2).join(", ")}, or /id, or code that reads a header such as x-event-id. Write the delivery by hand, with \`id: /<field>\` or \`id: { header: <name> }\``,
    );
  const object = isObject ? "/id" : textAt(value, OBJECT_IDS);
  const reference = leavesIn(text).find((leaf) => REFERENCE.test(leaf.pointer) && typeof leaf.value === "string");
  const marked = object ?? reference?.pointer;
  const [messageId, objectId] = [id, marked].map((place) => typeof place === "string" && valueAt(value, place));
  const changed = (one: unknown, name = ""): unknown => {
    if (Array.isArray(one)) return one.map((item) => changed(item));
    if (isMap(one)) return Object.fromEntries(Object.entries(one).map(([key, item]) => [key, changed(item, key)]));
    if (name === "livemode") return false;
    if (typeof one === "number" && one === objectId) return "${operation}";
    // A target file refuses integers beyond the safe range, so write them as strings.
    if (Number.isInteger(one) && !Number.isSafeInteger(one)) return String(one);
    if (typeof one !== "string") return one;
    if (one === messageId) return "${message}";
    if (one === objectId) return "${operation}";
    return /secret$/i.test(name) ? "secret" : one.replaceAll("${", () => "$${");
  };
  const type = String(valueAt(value, textAt(value, TYPES) ?? "/none") ?? "event");
  return { name: operationName(type.replaceAll("/", ".")), id, body: changed(value) as Written, scheme };
}

/**
 * `body` comes from an OpenAPI document, a README, or the code. Its message id gets a value that no other field has.
 * `isReal` means that it comes from a curl line.
 */
export function guessedPayload(body: string, files: ProjectFiles, route: string, isReal = false): Payload {
  const text = isMap(parseJson(body)) ? body : "{}";
  const named = MESSAGE_IDS.find((pointer) => valueAt(parseJson(text), pointer) !== undefined);
  const other = isReal ? ownId(text, route) : undefined;
  const id = named ?? (idHeaderOf(schemeIn(files, route), files) === undefined ? (other ?? "/id") : undefined);
  return payloadIn(route, id === undefined ? text : withValue(text, id, "evt_idemproof"), files, route);
}

/** The body's only id field such as `refund_id`, or the one whose name appears in the route. */
function ownId(body: string, route: string): string | undefined {
  const ids = leavesIn(body).filter(
    ({ pointer, value }) => /^\/\w+(_id|Id)$/.test(pointer) && typeof value === "string",
  );
  const isInRoute = (pointer: string): boolean => route.includes(operationName(nameAt(pointer)).replace(/-id$/, ""));
  const [only, second] = ids.length > 1 ? ids.filter(({ pointer }) => isInRoute(pointer)) : ids;
  return second === undefined ? only?.pointer : undefined;
}

function senderOf(value: Written): Scheme | null {
  if (value["object"] === "event") return "stripe";
  if (value["entity"] === "event" && "contains" in value) return "razorpay";
  if (value["type"] === "event_callback") return "slack";
  if (String(value["notification_id"]).startsWith("ntf_")) return "paddle";
  return "admin_graphql_api_id" in value ? "shopify" : null;
}

function textAt(value: Written, pointers: readonly string[]): string | undefined {
  return pointers.find((pointer) => typeof valueAt(value, pointer) === "string");
}
