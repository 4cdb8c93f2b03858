import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { deliveryOf } from "../operations/deliveries.ts";
import { isPayload, readPayload } from "./payload.ts";

async function read(payload: object | string, code = "", route = "/hooks") {
  const text = typeof payload === "string" ? payload : JSON.stringify(payload);
  const directory = await temporaryFiles({ "server.js": code, "event.json": text });
  return readPayload(join(directory, "event.json"), new ProjectFiles(directory), route);
}

async function delivered(payload: object | string, code = "") {
  return deliveryOf(await read(payload, code), { name: "shop", place: {}, caller: {} });
}

test("each message of a saved event has its own id and object, and no secret of the event", async () => {
  const object = { id: "pi_3Abc", amount: 5, client_secret: "pi_3Abc_secret_x", note: "${env:A}" };
  const event = { id: "evt_1", object: "event", type: "payment_intent.succeeded", livemode: true, data: { object } };
  expect([event, { openapi: "3.0.0" }, { name: "shop" }].map((one) => isPayload(JSON.stringify(one)))).toEqual([
    true,
    false,
    false,
  ]);
  const { name, written } = await delivered(event);
  expect(name).toBe("payment-intent-succeeded");
  expect(written).toMatchObject({
    id: "/id",
    sign: { scheme: "stripe" },
    body: {
      id: "${message}",
      livemode: false,
      data: { object: { id: "${operation}", amount: 5, client_secret: "secret", note: "$${env:A}" } },
    },
  });
});

test("a payload without an id is refused with the places that were searched", async () => {
  await expect(delivered({ action: "opened" }, "body['event_id']")).rejects.toThrow(
    /event.json: found no id .*\/event_id/,
  );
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
  expect(await read(body, code)).toMatchObject({ scheme, id });
});

test("each message of Shopify is about a new object", async () => {
  const saved = '{"id":820982911946154508,"admin_graphql_api_id":"gid","customer":{"id":115310627314723954}}';
  const { body } = (await delivered(saved)).written;
  expect(body).toMatchObject({ id: "${operation}", customer: { id: expect.any(String) } });
});

test("an event without `object` is Stripe's if the code reads its header, unless the path names another sender", async () => {
  const code = 'get("Stripe-Signature");\nget("X-Hub-Signature-256")';
  const schemeOf = async (body: object, route: string) => (await read(body, code, route)).scheme;
  expect(await schemeOf({ id: "evt_1" }, "/webhooks/stripe")).toBe("stripe");
  expect(await schemeOf({ id: "evt_1", data: { object: {} } }, "/hooks")).toBe("stripe");
  expect(await schemeOf({ id: "evt_1" }, "/hooks")).toBe("github");
});
