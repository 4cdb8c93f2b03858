/** Reads the saved payload of a webhook, and finds its route, its sender, and the id of its message. */

import { fileText } from "../../api/target/direct-target.ts";
import { Failure } from "../../core/fail.ts";
import { isMap, parseJson, valueAt } from "../../core/json.ts";
import { checkDepth } from "../../http/samples/body-depth.ts";
import { operationName, ranked, type Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { Scheme } from "../../model/target/signature.ts";
import { isFormText, withBody } from "../../operations/detect/given-request.ts";
import { literal } from "../../service/openapi/document.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { exactRequest, type Planned } from "./plan.ts";
import { idHeaderOf, schemeIn, signatureHeaders } from "./webhook-sender.ts";

export interface Payload {
  readonly file: string;
  readonly name: string;
  /** The paths that may receive it, the most likely first. */
  readonly paths: readonly [string, ...string[]];
  /** The location of the message id: a JSON pointer, or a header. */
  readonly id: string | { readonly header: string } | undefined;
  /** The payload without its secrets. */
  readonly body: Written;
  /** Null if neither the payload nor the code shows the sender. */
  readonly scheme: Scheme | null;
  /** The header of the signature, if there is one. */
  readonly signature: Headers;
  readonly isForm: boolean;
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
const PATHS_MAX = 3;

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

/** `files` is the receiver's code. `route` is the webhook's path, if the user gave it. */
export async function readPayload(file: string, files: ProjectFiles, route?: string): Promise<Payload> {
  const text = (await fileText(file)).trim();
  checkDepth(text, file);
  const isForm = isFormText(text);
  const value = parseJson(isForm ? withBody({ method: "POST", path: "/", headers: {}, body: "" }, text).body : text);
  if (!isMap(value))
    throw new Failure(
      "usage",
      `${file}: found ${text === "" ? "no text" : "no JSON object and no form"}, expected the body of one webhook`,
    );
  const shape = isMap(valueAt(value, "/data/object")) ? "stripe" : "";
  const scheme = senderOf(value) ?? schemeIn(files, `${route} ${file} ${shape}`);
  const [path, ...others] = route === undefined ? webhookPaths(files, String(scheme)) : [route];
  if (path === undefined)
    throw new Failure("usage", `${file}: found no route for it in the code, expected one: add --request 'POST /hooks'`);
  const header = idHeaderOf(scheme, files);
  // Shopify sends the object itself as the body, so `/id` identifies the object and not the message.
  const inBody = senderOf(value) === "shopify" ? undefined : textAt(value, MESSAGE_IDS);
  const type = String(valueAt(value, textAt(value, TYPES) ?? "/none") ?? "event");
  return {
    file,
    name: operationName(type.replaceAll("/", ".")),
    paths: [path, ...others],
    id: inBody ?? (header === undefined ? undefined : { header }),
    body: withoutSecrets(value) as Written,
    scheme,
    signature: signatureHeaders(scheme, files),
    isForm,
  };
}

/** The webhook as a request of a journey. */
export function webhookRequest(
  { paths: [first, ...others], id, body, signature, isForm }: Payload,
  own: Headers,
): Planned {
  const headers = { ...(typeof id === "object" && { [id.header]: "${key}" }), ...signature, ...own };
  const at = (path: string) => ({ method: "POST", path, headers, body: JSON.stringify(body), isForm });
  return exactRequest([at(first), ...others.map(at)]);
}

/** The paths in the code that may receive webhooks. Paths that contain the sender's name come first. */
function webhookPaths(files: ProjectFiles, sender: string): readonly string[] {
  const paths = routesIn(files).flatMap(({ path }) =>
    /hook|event|notif/i.test(path) && !path.includes("{") ? path : [],
  );
  const rankOf = (path: string): number => -2 * Number(path.includes(sender)) - Number(/hook/i.test(path));
  return ranked([...new Set(paths)], rankOf).slice(0, PATHS_MAX);
}

function withoutSecrets(one: unknown, name = ""): unknown {
  if (Array.isArray(one)) return one.map((item) => withoutSecrets(item));
  if (isMap(one)) return Object.fromEntries(Object.entries(one).map(([key, item]) => [key, withoutSecrets(item, key)]));
  if (name === "livemode") return false;
  // A target file refuses integers beyond the safe range, so write them as strings.
  if (Number.isInteger(one) && !Number.isSafeInteger(one)) return String(one);
  if (typeof one !== "string") return one;
  return /secret$/i.test(name) ? "secret" : literal(one);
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
