import Stripe from "stripe";
import { expect, test } from "vitest";
import { fileWithDependencies, openMocks } from "../../../dev/testing/mocks.ts";
import { STRIPE_EVENTS } from "../../../model/target/target-dependencies.ts";
import type { News, StripeEvent } from "../news-feed.ts";

const WEBHOOK = { route: "POST /hooks", secret: "whsec_test" };
const PAID = { amount: 500, currency: "usd", payment_method: "pm_card_visa", confirm: true };
const BOOK = { quantity: 2, price_data: { currency: "EUR", unit_amount: 700, product_data: { name: "Book" } } };

async function opened(settings: object = {}) {
  const mocks = await openMocks({ stripe: { preset: "stripe", webhook: { ...WEBHOOK, ...settings } } });
  const { hostname: host, port } = mocks.urlOf("stripe");
  const stripe = new Stripe("sk_test_shop", { host, port, protocol: "http", telemetry: false, maxNetworkRetries: 0 });
  /** Verifies and parses the events with Stripe's official SDK. */
  const read = (events: readonly StripeEvent[]) =>
    events.map((event) => {
      const { body, headers } = event.request();
      return stripe.webhooks.constructEvent(body, String(headers["stripe-signature"]), WEBHOOK.secret);
    });
  async function newsOf<Value>(work: () => Promise<Value>) {
    const news: News[] = [];
    const value = await mocks.dependencies.log.news.during((one) => void news.push(one), work);
    const events = read(news.flatMap((one) => one.events));
    return { value, events, payments: news.flatMap((one) => one.payments) };
  }
  return { ...mocks, stripe, read, newsOf };
}

const typesOf = (events: readonly { type: string }[] = []) => events.map(({ type }) => type).join(" ");

test("each event has its object as it was then, a later time, and can be retrieved", async () => {
  await using at = await opened();
  const { value, events } = await at.newsOf(() => at.stripe.paymentIntents.create(PAID, { idempotencyKey: "k" }));
  const refund = await at.newsOf(() => at.stripe.refunds.create({ payment_intent: value.id, amount: 100 }));
  const all = [...events, ...refund.events];
  expect(all).toMatchObject([
    { type: "payment_intent.created", data: { object: { status: "requires_confirmation" } } },
    { type: "charge.succeeded", data: { object: { amount_refunded: 0, captured: true } } },
    { type: "payment_intent.succeeded", data: { object: value }, request: { idempotency_key: "k" } },
    { type: "refund.created", data: { object: refund.value } },
    {
      type: "charge.refunded",
      data: { object: { amount_refunded: 100 }, previous_attributes: { amount_refunded: 0 } },
    },
  ]);
  const times = all.map(({ created }) => created);
  expect([...new Set(times)].sort()).toEqual(times);
  expect(await at.stripe.events.retrieve(String(all[1]?.id))).toEqual(all[1]);
  await expect(at.stripe.events.retrieve("evt_forged")).rejects.toMatchObject({ statusCode: 404 });
});

test("a replay, a read, and an update that changes nothing make no event", async () => {
  await using at = await opened();
  const create = () => at.stripe.customers.create({ name: "Ada" }, { idempotencyKey: "k" });
  const { id } = await create();
  const { events } = await at.newsOf(async () => {
    await create();
    await at.stripe.customers.retrieve(id);
    await at.stripe.customers.update(id, { name: "Ada" });
    await at.stripe.customers.update(id, { name: "Eve" });
  });
  expect(events).toMatchObject([{ type: "customer.updated", data: { previous_attributes: { name: "Ada" } } }]);
});

test("a customer pays a Checkout Session once, and returns to the path of its success_url", async () => {
  await using at = await opened();
  const { sessions } = at.stripe.checkout;
  const { value, events, payments } = await at.newsOf(() =>
    sessions.create({
      mode: "payment",
      line_items: [BOOK],
      payment_intent_data: { metadata: { order: "7" } },
      success_url: "https://shop.example:8443//thanks?id={CHECKOUT_SESSION_ID}#top",
    }),
  );
  expect([value, events]).toMatchObject([{ status: "open", amount_total: 1400, currency: "eur" }, []]);
  const paid = payments[0]?.pay();
  expect(typesOf(paid?.events)).toBe(
    "payment_intent.created charge.succeeded payment_intent.succeeded checkout.session.completed",
  );
  expect(paid?.back).toEqual({ method: "GET", path: `/thanks?id=${value.id}`, headers: {}, body: "" });
  expect(payments[0]?.pay()).toBeNull();
  expect(await sessions.retrieve(value.id, { expand: ["payment_intent", "line_items"] })).toMatchObject({
    payment_status: "paid",
    payment_intent: { amount_received: 1400, metadata: { order: "7" } },
    line_items: { data: [{ description: "Book", quantity: 2 }] },
  });
  await expect(sessions.expire(value.id)).rejects.toMatchObject({ statusCode: 400 });
});

test("a subscription from Checkout is incomplete until its first invoice is paid", async () => {
  await using at = await opened({ return: { method: "POST", path: "/paid", body: { id: "{CHECKOUT_SESSION_ID}" } } });
  const { value, payments } = await at.newsOf(() =>
    at.stripe.checkout.sessions.create({ mode: "subscription", line_items: [{ price: "price_pro", quantity: 3 }] }),
  );
  const paid = payments[0]?.pay();
  expect(paid?.back).toMatchObject({ method: "POST", path: "/paid", body: `{"id":"${value.id}"}` });
  const events = at.read(paid?.events ?? []).filter(({ type }) => /subscription|invoice\.pa/.test(type));
  const subscription = String((await at.stripe.checkout.sessions.retrieve(value.id)).subscription);
  const invoice = { amount_paid: 3000, parent: { subscription_details: { subscription } } };
  expect(events).toMatchObject([
    { type: "customer.subscription.created", data: { object: { status: "incomplete" } } },
    { type: "invoice.paid", data: { object: invoice } },
    { type: "invoice.payment_succeeded", data: { object: invoice } },
    { type: "customer.subscription.updated", data: { previous_attributes: { status: "incomplete" } } },
  ]);
});

test("a subscription changes its price, and is cancelled once", async () => {
  await using at = await opened();
  const { subscriptions } = at.stripe;
  const { id, items, status } = await subscriptions.create({ customer: "cus_1", items: [{ price: "price_a" }] });
  const { events } = await at.newsOf(async () => {
    await subscriptions.update(id, { items: [{ id: String(items.data[0]?.id), price: "price_b" }] });
    await subscriptions.cancel(id);
  });
  expect([status, ...events]).toMatchObject([
    "active",
    { type: "customer.subscription.updated", data: { object: { items: { data: [{ price: { id: "price_b" } }] } } } },
    { type: "customer.subscription.deleted", data: { object: { status: "canceled" } } },
  ]);
  expect((await subscriptions.list({ customer: "cus_1" })).data).toEqual([]);
  await expect(subscriptions.cancel(id)).rejects.toMatchObject({ statusCode: 404 });
});

test("a key has no effect on a cancellation, and lists know `ended` and wildcards", async () => {
  await using at = await opened();
  const { subscriptions, events } = at.stripe;
  const { id } = await subscriptions.create({ customer: "cus_1", items: [{ price: "price_a" }] });
  const cancel = () => subscriptions.cancel(id, {}, { idempotencyKey: "k" });
  await cancel();
  await expect(cancel()).rejects.toMatchObject({ statusCode: 404 });
  expect((await subscriptions.list({ status: "ended" })).data).toMatchObject([{ id }]);
  const types = (await events.list({ type: "invoice.*" })).data.map(({ type }) => type);
  expect(types).toEqual(["invoice.payment_succeeded", "invoice.paid", "invoice.finalized", "invoice.created"]);
});

test("a subscription takes a price once, and a new interval is charged once", async () => {
  await using at = await opened();
  const { subscriptions, invoices } = at.stripe;
  const { id, items } = await subscriptions.create({ customer: "cus_1", items: [{ price: "price_a" }] });
  await expect(subscriptions.update(id, { items: [{ price: "price_a" }] })).rejects.toMatchObject({ statusCode: 400 });
  const price_data = { currency: "usd", product: "p", unit_amount: 9000, recurring: { interval: "year" } } as const;
  const yearly = () => subscriptions.update(id, { items: [{ id: String(items.data[0]?.id), price_data }] });
  expect((await yearly()).latest_invoice).toBe((await yearly()).latest_invoice);
  expect((await invoices.list()).data.map(({ amount_paid }) => amount_paid)).toEqual([9000, 1000]);
});

test("the preset makes exactly the types that a target file may name", async () => {
  await using at = await opened();
  const { paymentIntents, customers, subscriptions, transfers, refunds, charges, checkout } = at.stripe;
  const note = { metadata: { a: "b" } };
  const { events, payments } = await at.newsOf(async () => {
    const captured = await paymentIntents.capture(
      (await paymentIntents.create({ ...PAID, capture_method: "manual" })).id,
    );
    await charges.update(String(captured.latest_charge), note);
    await refunds.update((await refunds.create({ payment_intent: captured.id })).id, note);
    await paymentIntents.cancel((await paymentIntents.create({ amount: 1, currency: "usd" })).id);
    const { id: customer } = await customers.update((await customers.create()).id, note);
    for (const default_payment_method of ["pm_card_chargeDeclined", "pm_card_authenticationRequired", "pm_card_visa"]) {
      const { id } = await subscriptions.create({ customer, default_payment_method, items: [{ price: "price_a" }] });
      await subscriptions.cancel((await subscriptions.update(id, note)).id);
    }
    const transfer = await transfers.create({ amount: 5, currency: "usd", destination: "acct_1" });
    await transfers.createReversal((await transfers.update(transfer.id, note)).id);
    await checkout.sessions.expire((await checkout.sessions.create({ mode: "payment", line_items: [BOOK] })).id);
    await checkout.sessions.create({ mode: "payment", line_items: [BOOK] });
  });
  const ofCustomer = payments.flatMap(({ pay }) => pay()?.events ?? []);
  expect(new Set([...events, ...ofCustomer].map(({ type }) => type))).toEqual(new Set(STRIPE_EVENTS));
});

test("an endpoint gets only the types that it subscribes to", async () => {
  await using at = await opened({ events: ["charge.succeeded"] });
  expect(typesOf((await at.newsOf(() => at.stripe.paymentIntents.create(PAID))).events)).toBe("charge.succeeded");
});

test.each([
  [{ preset: "smtp", webhook: WEBHOOK }, "expected it only with `preset: stripe`"],
  [{ preset: "stripe", webhook: { ...WEBHOOK, route: "POST https://shop.example/hooks" } }, "a path of the service"],
  [{ preset: "stripe", webhook: { ...WEBHOOK, events: ["invoice.payed"] } }, "invoice.paid"],
])("a mistake in `webhook` is named: %j", (stripe, words) => {
  expect(() => fileWithDependencies({ stripe })).toThrow(words);
});
