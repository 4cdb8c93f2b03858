import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { withSetup } from "../guessing/webhook-setup.ts";
import { isPayload, payloadIn } from "./payload.ts";

const codeOf = async (text: string) => new ProjectFiles(await temporaryFiles({ "server.js": text }));

test("each message of a saved event has its own id and object, and no secret of the event", async () => {
  const object = { id: "pi_3Abc", amount: 5, client_secret: "pi_3Abc_secret_x", note: "${env:A}" };
  const event = { id: "evt_1", object: "event", type: "payment_intent.succeeded", livemode: true, data: { object } };
  expect([event, { openapi: "3.0.0" }, { name: "shop" }].map((one) => isPayload(JSON.stringify(one)))).toEqual([
    true,
    false,
    false,
  ]);
  expect(payloadIn("event.json", JSON.stringify(event), await codeOf(""))).toMatchObject({
    name: "payment-intent-succeeded",
    id: "/id",
    scheme: "stripe",
    body: {
      id: "${message}",
      livemode: false,
      data: { object: { id: "${operation}", amount: 5, client_secret: "secret", note: "$${env:A}" } },
    },
  });
});

test("a payload without an id is refused with the places that were searched", async () => {
  const code = await codeOf("body['event_id']");
  expect(() => payloadIn("event.json", '{"action":"opened"}', code)).toThrow(/event.json: found no id .*\/event_id/);
});

test.each([
  [{ type: "paid" }, 'import { Webhook } from "svix"', "svix", { header: "svix-id" }],
  [{ type: "paid" }, 'import "standardwebhooks"; get("svix-id")', "svix", { header: "svix-id" }],
  [{ type: "paid" }, 'import "svix"; get("webhook-id")', "standard-webhooks", { header: "webhook-id" }],
  [{ entity: "event", contains: [] }, "", "razorpay", { header: "x-razorpay-event-id" }],
  [{ id: "1", admin_graphql_api_id: "gid" }, "", "shopify", { header: "x-shopify-webhook-id" }],
  [{ id: 1 }, 'get("X-Shopify-Hmac-Sha256");\nget("X-Shopify-Event-Id")', "shopify", { header: "x-shopify-event-id" }],
  [{ event_id: "evt_1", notification_id: "ntf_1" }, "", "paddle", "/event_id"],
  [{ type: "event_callback", event_id: "Ev1" }, "", "slack", "/event_id"],
  [{ action: "opened" }, 'META["HTTP_X_HUB_SIGNATURE_256"]', "github", { header: "x-github-delivery" }],
  [{ type: "paid" }, 'headers["webhook-signature"]', "standard-webhooks", { header: "webhook-id" }],
  [{ type: "paid" }, 'get("x-acme-webhook-signature");\nget("X-Acme-Delivery")', null, { header: "x-acme-delivery" }],
])("the payload %j with the code %j has the scheme %s", async (body, code, scheme, id) => {
  expect(payloadIn("event.json", JSON.stringify(body), await codeOf(code))).toMatchObject({ scheme, id });
});

test("an id that the code reads gets a setup, if a route makes that thing", async () => {
  const code = await codeOf(`app.post("/carts", (req) => { const { amount } = req.body; req.get("Idempotency-Key"); });
app.post("/orders", (req) => {});
app.post("/hooks", (req) => [req.body.notes.cart_id, req.body.shop_id]);`);
  const saved = JSON.stringify({ id: "1", order_id: "o1", shop_id: "s1", notes: { cart_id: "c1" } });
  const { body, setup } = withSetup(payloadIn("event.json", saved, code), code, undefined);
  expect(body).toEqual({ id: "${message}", order_id: "o1", shop_id: "s1", notes: { cart_id: "${cart}" } });
  const request = { path: "/carts", headers: { "Idempotency-Key": "${key}" }, body: { amount: expect.any(Number) } };
  expect(setup).toEqual({ cart: { request, value: "/id" } });
});

test("each message of Shopify is about a new object", async () => {
  const saved = '{"id":820982911946154508,"admin_graphql_api_id":"gid","customer":{"id":115310627314723954}}';
  const { body } = payloadIn("order.json", saved, await codeOf(""));
  expect(body).toMatchObject({ id: "${operation}", customer: { id: expect.any(String) } });
});

test("an event without `object` is Stripe's if the code reads its header, unless the path names another sender", async () => {
  const code = await codeOf('get("Stripe-Signature");\nget("X-Hub-Signature-256")');
  const schemeOf = (body: object, route: string) => payloadIn("event.json", JSON.stringify(body), code, route).scheme;
  expect(schemeOf({ id: "evt_1" }, "/webhooks/stripe")).toBe("stripe");
  expect(schemeOf({ id: "evt_1", data: { object: {} } }, "/hooks")).toBe("stripe");
  expect(schemeOf({ id: "evt_1" }, "/hooks")).toBe("github");
});

test("a PUT of the README makes the thing that an event names", async () => {
  const code = new ProjectFiles(
    await temporaryFiles({
      "server.js": "event.metadata.order_id",
      "README.md": `curl -X PUT localhost:8000/orders/ord_1 -d '{"quantity":2}'`,
    }),
  );
  const saved = JSON.stringify({ id: "evt_1", metadata: { order_id: "ord_9" } });
  expect(withSetup(payloadIn("event.json", saved, code), code, undefined)).toMatchObject({
    body: { metadata: { order_id: "${operation}" } },
    setup: { order_id: { request: { method: "PUT", path: "/orders/${operation}", body: { quantity: 2 } } } },
  });
});
