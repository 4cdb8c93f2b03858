import { expect, test } from "vitest";
import { isPayload, payloadIn } from "./webhook-payload.ts";

test("each message of a saved event has its own id and object, and no secret of the event", () => {
  const object = { id: "pi_3Abc", amount: 5, client_secret: "pi_3Abc_secret_x", note: "${env:A}" };
  const event = { id: "evt_1", object: "event", type: "payment_intent.succeeded", livemode: true, data: { object } };
  expect([event, { openapi: "3.0.0" }, { name: "shop" }].map((one) => isPayload(JSON.stringify(one)))).toEqual([
    true,
    false,
    false,
  ]);
  expect(payloadIn("event.json", JSON.stringify(event))).toMatchObject({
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

test("a payload without an id is refused with the places that were searched", () => {
  expect(() => payloadIn("event.json", '{"action":"opened"}')).toThrow(/event.json: found no id .*\/event_id/);
});
