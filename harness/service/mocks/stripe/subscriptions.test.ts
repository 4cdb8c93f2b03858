import { expect, test } from "vitest";
import { movesMoney, overwrites } from "../../../model/run/outbound.ts";
import { stripePreset } from "../presets/stripe.ts";

function handlerOf(path: string, form: string, preset = stripePreset()) {
  const request = { method: "POST", path, query: "", headers: {}, body: Buffer.from(form) };
  const handler = preset.handlerFor({ ...request, left: new AbortController().signal }, form);
  if (handler === null) throw new Error(`the preset has no route ${path}`);
  return handler;
}

test.each([
  ["items[0][price]=price_a", "counts"],
  ["items[0][id]=si_1&items[0][deleted]=true&items[1][price]=price_a", "counts"],
  ["items[0][id]=si_1&items[0][price]=price_a", "may be repeated"],
  ["cancel_at_period_end=true", "may be repeated"],
  ["metadata[order]=7", "is no effect"],
])("the update %s %s", (form, meaning) => {
  const { noun } = handlerOf("/v1/subscriptions/sub_1", form);
  const isEffect = noun !== null && movesMoney({ noun });
  expect(isEffect ? (overwrites({ noun }) ? "may be repeated" : "counts") : "is no effect").toBe(meaning);
});

test("an item from seed data keeps its id", async () => {
  const preset = stripePreset();
  const update = () => handlerOf("/v1/subscriptions/sub_1", "items[0][id]=si_1&items[0][quantity]=3", preset);
  await update().execute(() => undefined);
  const { reply } = await update().execute(() => undefined);
  expect(JSON.parse(String(reply.body)).items.data).toMatchObject([{ id: "si_1", quantity: 3 }]);
});

test.each([
  ["", 200, { status: "incomplete" }],
  ["&payment_behavior=error_if_incomplete", 402, { error: { code: "card_declined" } }],
])("a declined first invoice with %j gets a %i", (more, status, body) => {
  const declined = handlerOf("/v1/subscriptions", `customer=cus_1&items[0][price]=price_a${more}`).decline?.();
  expect(declined).toMatchObject({ result: "declined", reply: { status } });
  expect(JSON.parse(String(declined?.reply.body))).toMatchObject(body);
});

test("a session of the billing portal is no effect, and needs a customer", async () => {
  const create = (form: string) => handlerOf("/v1/billing_portal/sessions", form);
  const handler = create("customer=cus_1&return_url=/account&flow_data[type]=subscription_cancel");
  expect(handler.noun).toBeNull();
  expect(JSON.parse(String((await handler.execute(() => undefined)).reply.body))).toMatchObject({
    object: "billing_portal.session",
    customer: "cus_1",
    return_url: "/account",
    flow: { type: "subscription_cancel" },
    url: expect.stringMatching(/^https:/),
  });
  expect(await create("return_url=/account").execute(() => undefined)).toMatchObject({ result: "refused" });
});
