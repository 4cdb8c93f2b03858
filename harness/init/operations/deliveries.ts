/** Writes the payload of a webhook as a delivery, in which each message has its own id and refers to a new object. */

import { Failure } from "../../core/fail.ts";
import { isMap, valueAt } from "../../core/json.ts";
import { signaturesFor } from "../../http/actions/signing/guessed-signs.ts";
import { ranked } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Payload } from "../requests/payload.ts";
import { UNIQUE } from "../requests/plan.ts";
import type { Described } from "./from-steps.ts";

const OBJECT_IDS = [
  "/data/object/id",
  "/data/id",
  "/resource/id",
  "/object/id",
  "/payload/id",
  "/payload/payment/entity/id",
];
const NO_ID =
  "found no id of the message, expected a text at /event_id or /id, or code that reads a header such as x-event-id. Write the delivery by hand, with `id: /<field>` or `id: { header: <name> }`";

export function deliveryOf(payload: Payload, given: Given): Described {
  const { name, file, id, body, scheme, paths, isForm } = payload;
  if (id === undefined) throw new Failure("usage", `${file}: ${NO_ID}`);
  // Shopify sends the object itself as the body.
  const objectId = (scheme === "shopify" ? ["/id"] : OBJECT_IDS).map((pointer) => valueAt(body, pointer)).find(Boolean);
  const messageId = typeof id === "string" ? valueAt(body, id) : undefined;
  const marked = (one: unknown): unknown => {
    if (Array.isArray(one)) return one.map(marked);
    if (isMap(one)) return Object.fromEntries(Object.entries(one).map(([key, item]) => [key, marked(item)]));
    return one === messageId ? "${message}" : one === objectId ? UNIQUE : one;
  };
  const line = `POST ${paths[0]}`;
  const sign = signOf(payload, given);
  const headers = isForm && { "content-type": "application/x-www-form-urlencoded" };
  const written = {
    webhook: line,
    id,
    ...(headers && { headers }),
    body: marked(body),
    ...(sign !== undefined && { sign }),
  };
  return { name, line, isNamed: true, section: "deliveries", written };
}

/** Signs with a secret of `start.env`, and prefers one that has the sender's name. */
function signOf({ signature, scheme }: Payload, { place }: Given): unknown {
  const env = Object.fromEntries(
    Object.entries(mapIn(place, ["start", "env"])).map(([name, one]) => [name, String(one)]),
  );
  const all = signaturesFor(signature, { ...env, IDEMPROOF_WEBHOOK_SECRET: "unknown" });
  const [sign] = ranked(all, ({ secret }) => Number(!secret.includes(String(scheme).toUpperCase())));
  return sign && { ...sign, secret: env[sign.secret.slice("${env:".length, -1)] ?? sign.secret };
}
