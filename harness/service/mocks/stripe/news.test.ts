import { expect, test } from "vitest";
import { fileWithDependencies } from "../../../dev/testing/mocks.ts";
import type { Sequel, StripeEvent } from "../news-feed.ts";
import { stripePreset } from "../presets/stripe.ts";

const MONTH_SECONDS = 30 * 86_400;
const SUBSCRIPTION = "customer=cus_1&items[0][price]=price_a";
const SESSION = "mode=subscription&line_items[0][price]=price_a&line_items[0][quantity]=2&success_url=/thanks";
const PAID_INVOICE = [
  "invoice.created",
  "payment_intent.created",
  "invoice.finalized",
  "charge.succeeded",
  "payment_intent.succeeded",
  "invoice.paid",
  "invoice.payment_succeeded",
];

function stripeWith(settings: object = {}) {
  const webhook = { route: "POST /hooks", secret: "whsec_test", ...settings };
  const preset = stripePreset(fileWithDependencies({ stripe: { preset: "stripe", webhook } }).dependencies?.["stripe"]);
  return async (route: string, form = "") => {
    const [method = "", path = ""] = route.split(" ");
    const request = { method, path, query: "", headers: {}, body: Buffer.from(form) };
    const handler = preset.handlerFor({ ...request, left: new AbortController().signal }, form);
    if (handler?.news === undefined) throw new Error(`the preset has no news for ${route}`);
    const { reply } = await handler.execute(() => undefined);
    return { object: JSON.parse(String(reply.body)), ...handler.news() };
  };
}

const read = (events: readonly StripeEvent[] = []) => events.map((event) => JSON.parse(event.request().body));
const typesOf = (events: readonly { type: string }[] = []) => events.map(({ type }) => type);
const happen = (name: Sequel["name"], sequels: readonly Sequel[] = []) =>
  read(sequels.find((one) => one.name === name)?.happen());

test("an abandoned Checkout Session expires once, and can no longer be paid", async () => {
  const stripe = stripeWith();
  const { object, payments } = await stripe("POST /v1/checkout/sessions", `${SESSION}&customer=cus_1`);
  const expired = { id: object.id, status: "expired", payment_status: "unpaid", url: null };
  expect(read(payments[0]?.abandon())).toMatchObject([
    { type: "checkout.session.expired", data: { object: expired }, request: { id: null } },
  ]);
  expect((await stripe(`GET /v1/checkout/sessions/${object.id}`)).object).toMatchObject(expired);
  expect([payments[0]?.abandon(), payments[0]?.pay(), payments[0]?.elsewhere()]).toEqual([[], null, null]);
});

test("neither a paid session nor a payment intent expires", async () => {
  const stripe = stripeWith();
  const [session] = (await stripe("POST /v1/checkout/sessions", SESSION)).payments;
  const [intent] = (await stripe("POST /v1/payment_intents", "amount=5&currency=usd")).payments;
  session?.pay();
  expect([session?.abandon(), intent?.abandon(), intent?.pay()?.sequels]).toEqual([[], [], []]);
});

test("a renewal moves the period on, and pays a new invoice", async () => {
  const stripe = stripeWith();
  const paid = (await stripe("POST /v1/checkout/sessions", SESSION)).payments[0]?.pay();
  const id = read(paid?.events).at(-1).data.object.subscription;
  const { object: before } = await stripe(`GET /v1/subscriptions/${id}`);
  const events = happen("renewal", paid?.sequels);
  const { object: after } = await stripe(`GET /v1/subscriptions/${id}`);
  const { current_period_start: first, current_period_end: start, latest_invoice } = before;
  const period = { current_period_start: start, current_period_end: start + MONTH_SECONDS };
  expect(typesOf(events)).toEqual(["customer.subscription.updated", ...PAID_INVOICE]);
  expect(after).toMatchObject({ ...period, status: "active", items: { data: [period] } });
  expect(events[0].data).toMatchObject({
    object: after,
    previous_attributes: { current_period_end: start, latest_invoice },
  });
  expect(events.at(-1).data.object).toMatchObject({
    id: after.latest_invoice,
    billing_reason: "subscription_cycle",
    amount_paid: 2000,
    period_start: first,
    period_end: start,
    lines: { data: [{ object: "line_item", quantity: 2, period: { start, end: start + MONTH_SECONDS } }] },
  });
});

test("a cancellation ends the subscription, and each event is later than the one before", async () => {
  const stripe = stripeWith();
  const { object, events, sequels } = await stripe("POST /v1/subscriptions", SUBSCRIPTION);
  const renewals = [...happen("renewal", sequels), ...happen("renewal", sequels)];
  const last = happen("cancellation", sequels);
  const ended = { status: "canceled", cancellation_details: { reason: "cancellation_requested" } };
  expect(last).toMatchObject([{ type: "customer.subscription.deleted", data: { object: ended } }]);
  expect((await stripe(`GET /v1/subscriptions/${object.id}`)).object).toMatchObject(ended);
  const times = [...read(events), ...renewals, ...last].map(({ created }) => created);
  expect([...new Set(times)].sort()).toEqual(times);
  expect(sequels.map((one) => one.happen())).toEqual([[], []]);
});

test("the renewal of a trial is its first payment", async () => {
  const { sequels } = await stripeWith()("POST /v1/subscriptions", `${SUBSCRIPTION}&trial_period_days=7`);
  const events = happen("renewal", sequels);
  expect(events[0].data).toMatchObject({ object: { status: "active" }, previous_attributes: { status: "trialing" } });
  expect(events.at(-1).data.object.amount_paid).toBe(1000);
});

test.each([
  ["cancel_at_period_end=true", undefined],
  ["default_payment_method=pm_card_chargeDeclined", "past_due"],
])("after the update %s, the last event of a renewal has the status %s", async (form, status) => {
  const stripe = stripeWith();
  const { object, sequels } = await stripe("POST /v1/subscriptions", SUBSCRIPTION);
  expect((await stripe(`POST /v1/subscriptions/${object.id}`, form)).sequels).toEqual([]);
  expect(happen("renewal", sequels).at(-1)?.data.object.status).toBe(status);
});

test("an incomplete subscription has sequels only after its payment", async () => {
  const form = `${SUBSCRIPTION}&payment_behavior=default_incomplete`;
  const { sequels, payments } = await stripeWith()("POST /v1/subscriptions", form);
  expect(sequels).toEqual([]);
  expect(payments[0]?.pay()?.sequels).toMatchObject([{ name: "renewal" }, { name: "cancellation" }]);
});

test("a sequel has only the types that the endpoint subscribes to", async () => {
  const { sequels } = await stripeWith({ events: ["invoice.paid"] })("POST /v1/subscriptions", SUBSCRIPTION);
  expect(sequels.map((one) => typesOf(one.happen()))).toEqual([["invoice.paid"], []]);
});

test("a subscription from the dashboard has the customer and the price of the session, and nothing else of it", async () => {
  const stripe = stripeWith();
  const form = `${SESSION}&customer=cus_1&subscription_data[metadata][row]=7&subscription_data[trial_period_days]=7`;
  const { object, payments } = await stripe("POST /v1/checkout/sessions", form);
  const paid = payments[0]?.elsewhere();
  const made = read(paid?.events).at(-1).data.object;
  expect(typesOf(paid?.events)).toEqual([...PAID_INVOICE, "customer.subscription.created"]);
  expect(made).toMatchObject({ customer: "cus_1", status: "active", plan: { id: "price_a" }, quantity: 2 });
  expect([made.metadata, paid?.back]).toEqual([{}, null]);
  expect(happen("cancellation", paid?.sequels)).toMatchObject([{ data: { object: { id: made.id } } }]);
  expect((await stripe(`GET /v1/checkout/sessions/${object.id}`)).object.status).toBe("open");
});

test.each([
  ["POST /v1/checkout/sessions", SESSION],
  ["POST /v1/checkout/sessions", "mode=payment&customer=cus_1&line_items[0][price]=price_b"],
  ["POST /v1/payment_intents", "amount=5&currency=usd&customer=cus_1"],
])("the dashboard makes no subscription for %s with %s", async (route, form) => {
  expect((await stripeWith()(route, form)).payments[0]?.elsewhere()).toBeNull();
});

test("a customer confirms a cancellation in the billing portal once, and the subscription ends later", async () => {
  const stripe = stripeWith();
  const { id } = (await stripe("POST /v1/subscriptions", SUBSCRIPTION)).object;
  const portal = (flow: string) => stripe("POST /v1/billing_portal/sessions", `customer=cus_1${flow}`);
  const flow = `&flow_data[type]=subscription_cancel&flow_data[subscription_cancel][subscription]=${id}`;
  const [first, second, plain] = [await portal(flow), await portal(flow), await portal("")];
  const done = first.payments[0]?.pay();
  const object = { id, status: "active", cancel_at_period_end: true };
  expect(read(done?.events)).toMatchObject([{ type: "customer.subscription.updated", data: { object } }]);
  expect([second.payments[0]?.pay(), plain.payments]).toEqual([null, []]);
  expect(done?.sequels.map((one) => typesOf(one.happen()))).toEqual([["customer.subscription.deleted"]]);
});
