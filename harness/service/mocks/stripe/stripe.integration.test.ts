import Stripe from "stripe";
import { expect, test } from "vitest";
import { openMocks } from "../../../dev/testing/mocks.ts";

const CARD = { amount: 500, currency: "usd", payment_method: "pm_card_visa" };
const PAID = { ...CARD, confirm: true };
const HELD = { ...PAID, capture_method: "manual" } as const;

async function opened(settings: object = {}) {
  const mocks = await openMocks({ stripe: { preset: "stripe", ...settings } });
  const { hostname: host, port, origin } = mocks.urlOf("stripe");
  const sdkOf = (key: string) =>
    new Stripe(key, { host, port, protocol: "http", telemetry: false, maxNetworkRetries: 0 });
  return { ...mocks, origin, sdkOf, stripe: sdkOf("sk_test_shop") };
}

const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => expect.unreachable(),
    (error: Stripe.errors.StripeError) => error,
  );
const idsOf = ({ data }: { data: readonly { id: string }[] }) => data.map(({ id }) => id);

test("a search does not see a new payment, and a list does", async () => {
  await using at = await opened();
  const { id } = await at.stripe.paymentIntents.create({ ...PAID, metadata: { order: "7" } });
  expect(idsOf(await at.stripe.paymentIntents.search({ query: "metadata['order']:'7'" }))).toEqual([]);
  expect(idsOf(await at.stripe.paymentIntents.list())).toEqual([id]);
});

test("a search knows the query language, and has pages", async () => {
  await using at = await opened({ searchLagMs: 0 });
  const intents = at.stripe.paymentIntents;
  for (const amount of [100, 200, 300]) await intents.create({ ...PAID, amount, metadata: { 7: "It's" } });
  await intents.cancel((await intents.create({ ...CARD, amount: 400 })).id);
  const amounts = async (query: string) =>
    (await intents.search({ query, limit: 1 }).autoPagingToArray({ limit: 9 })).map(({ amount }) => amount);
  expect(await amounts("currency:'USD' AND -status:'canceled'")).toEqual([300, 200, 100]);
  expect(await amounts(`metadata["7"]:'it\\'s' amount>100 amount<=200`)).toEqual([200]);
  expect(await amounts("amount:100 OR metadata['7']:null")).toEqual([400, 100]);
  for (const query of ["amount:1 OR amount:2 AND amount:3", "status", "status>1", "amount:1 (x)"])
    expect(await errorOf(amounts(query))).toMatchObject({ statusCode: 400, param: "query" });
});

test("a list has filters, pages in both directions, and expands its items", async () => {
  await using at = await opened();
  const ids: string[] = [];
  for (const transfer_group of ["a", "b", "a", "a"])
    ids.push(String((await at.stripe.paymentIntents.create({ ...PAID, transfer_group })).latest_charge));
  const { charges } = at.stripe;
  expect(idsOf(await charges.list({ transfer_group: "a", starting_after: String(ids[3]) }))).toEqual([ids[2], ids[0]]);
  const page = await charges.list({ ending_before: String(ids[0]), limit: 2, expand: ["data.payment_intent"] });
  expect([idsOf(page), page.has_more]).toEqual([[ids[2], ids[1]], true]);
  expect(page.data[0]?.payment_intent).toMatchObject({ status: "succeeded" });
  const later = Math.floor(Date.now() / 1000) + 60;
  expect((await charges.list({ created: { gte: later } })).data).toHaveLength(0);
  expect((await charges.list({ created: { lt: later } })).data).toHaveLength(4);
});

test("keys and objects belong to an account", async () => {
  await using at = await opened();
  const pay = async (key: string, more = {}) =>
    (await at.sdkOf(key).paymentIntents.create(PAID, { idempotencyKey: "k", ...more })).id;
  const first = await pay("sk_test_shop");
  const others = [await pay("sk_test_other"), await pay("sk_test_shop", { stripeAccount: "acct_1" })];
  expect(new Set([first, ...others]).size).toBe(3);
  expect(new Set(at.dependencies.log.calls.map(({ key }) => key)).size).toBe(3);
  expect([await pay("rk_test_shop"), await pay("sk_test_other")]).toEqual([first, others[0]]);
  expect(await errorOf(at.stripe.paymentIntents.retrieve(String(others[1])))).toMatchObject({ statusCode: 404 });
  expect(idsOf(await at.stripe.paymentIntents.list())).toEqual([first]);
});

test("with `oneAccount`, all API keys share their idempotency keys", async () => {
  await using at = await opened({ oneAccount: true });
  for (const key of ["sk_test_a", "sk_test_b"]) await at.sdkOf(key).customers.create({}, { idempotencyKey: "k" });
  expect(at.results()).toEqual(["executed", "replayed"]);
});

test("a key stays used after a refusal by state and after an update, but not after an invalid parameter", async () => {
  await using at = await opened();
  const intents = at.stripe.paymentIntents;
  const { id } = await intents.create({ ...CARD, capture_method: "manual" });
  await errorOf(intents.capture(id, {}, { idempotencyKey: "early" }));
  await intents.confirm(id);
  await errorOf(intents.capture(id, {}, { idempotencyKey: "early" }));
  await intents.update(id, { description: "a" }, { idempotencyKey: "update" });
  await errorOf(intents.capture(id, {}, { idempotencyKey: "update" }));
  await errorOf(intents.create({ ...PAID, amount: -1 }, { idempotencyKey: "free" }));
  await intents.create(PAID, { idempotencyKey: "free" });
  expect(at.results().slice(1)).toEqual(["refused", "executed", "refused", "read", "mismatch", "refused", "executed"]);
  await intents.create(PAID, { idempotencyKey: "k".repeat(255) });
  expect(await errorOf(intents.create(PAID, { idempotencyKey: "k".repeat(256) }))).toMatchObject({ statusCode: 400 });
});

test("a decline has its intent, which needs another card", async () => {
  await using at = await opened();
  const intents = at.stripe.paymentIntents;
  const error = await errorOf(intents.create({ ...PAID, payment_method: "pm_card_chargeDeclinedInsufficientFunds" }));
  const payment_intent = { status: "requires_payment_method", last_payment_error: { code: "card_declined" } };
  expect(error).toMatchObject({ type: "StripeCardError", decline_code: "insufficient_funds", payment_intent });
  expect(await at.stripe.charges.retrieve(String(error.charge))).toMatchObject({ status: "failed", paid: false });
  const id = String(error.payment_intent?.id);
  expect(await errorOf(intents.confirm(id))).toMatchObject({ statusCode: 400 });
  expect((await intents.confirm(id, { payment_method: "pm_card_visa" })).status).toBe("succeeded");
});

test("a card with 3-D Secure waits for the customer, or is declined without one", async () => {
  await using at = await opened();
  const fields = { ...PAID, payment_method: "pm_card_threeDSecure2Required" };
  expect(await at.stripe.paymentIntents.create(fields)).toMatchObject({
    status: "requires_action",
    amount_received: 0,
  });
  const error = await errorOf(at.stripe.paymentIntents.create({ ...fields, off_session: true }));
  expect([error.code, ...at.results()]).toEqual(["authentication_required", "declined", "declined"]);
});

test("Python's True and False are booleans, and other words are refused", async () => {
  await using at = await opened();
  const post = async (path: string, body: string) =>
    (await fetch(`${at.origin}/v1/${path}`, { method: "POST", body: `amount=500&currency=usd&${body}` })).json();
  expect(await post("payment_intents", "payment_method=pm_card_visa&confirm=True")).toMatchObject({
    status: "succeeded",
  });
  expect(await post("charges", "source=tok_visa&capture=False")).toMatchObject({ captured: false });
  expect(await post("charges", "source=tok_visa&capture=no")).toMatchObject({ error: { param: "capture" } });
});

test("an update sets the amount until the payment, and the balance of a customer", async () => {
  await using at = await opened();
  const intents = at.stripe.paymentIntents;
  const { id } = await intents.create({ ...CARD, metadata: { a: "1", b: "2" } });
  await intents.update(id, { amount: 2500, metadata: { a: "" } });
  const { amount_received, metadata } = await intents.confirm(id);
  expect([amount_received, metadata]).toEqual([2500, { b: "2" }]);
  expect(await errorOf(intents.update(id, { amount: 1 }))).toMatchObject({ code: "payment_intent_unexpected_state" });
  expect(await at.stripe.customers.update("cus_seeded", { balance: -70 })).toMatchObject({ balance: -70 });
});

test("an uncaptured intent cannot be refunded, and a released charge cannot be captured", async () => {
  await using at = await opened();
  const { id, latest_charge } = await at.stripe.paymentIntents.create(HELD);
  for (const payment of [{ payment_intent: id }, { charge: String(latest_charge) }])
    expect((await errorOf(at.stripe.refunds.create(payment))).message).toContain("You must cancel the PaymentIntent");
  const charge = await at.stripe.charges.create({ amount: 500, currency: "usd", source: "tok_visa", capture: false });
  await at.stripe.refunds.create({ charge: charge.id });
  expect(await errorOf(at.stripe.charges.capture(charge.id))).toMatchObject({ code: "charge_already_refunded" });
});

test("an intent that asked for it can be captured in parts, and each part is an effect", async () => {
  await using at = await opened();
  const intents = at.stripe.paymentIntents;
  const part = { amount_to_capture: 200, final_capture: false };
  expect(await errorOf(intents.capture((await intents.create(HELD)).id, part))).toMatchObject({ statusCode: 400 });
  const { id } = await intents.create({
    ...HELD,
    payment_method_options: { card: { request_multicapture: "if_available" } },
  });
  expect(await intents.capture(id, part)).toMatchObject({ status: "requires_capture", amount_capturable: 300 });
  expect(at.dependencies.log.calls.at(-1)).toMatchObject({ noun: "capture", isGuarded: false });
  expect(await intents.capture(id)).toMatchObject({ status: "succeeded", amount_received: 500 });
});

test("a charge has the fields that services read", async () => {
  await using at = await opened();
  const expand = ["latest_charge.balance_transaction", "latest_charge.refunds", "payment_method", "customer"];
  expect(await at.stripe.paymentIntents.create({ ...PAID, customer: "cus_seeded", expand })).toMatchObject({
    customer: { id: "cus_seeded" },
    payment_method: { card: { last4: "4242" } },
    latest_charge: {
      balance_transaction: { amount: 500, fee: 45, net: 455 },
      payment_method_details: { card: { brand: "visa" } },
      receipt_url: expect.stringMatching(/^https:/),
      refunds: { data: [] },
    },
  });
});

test("an intent from seed data can be retrieved, and its first write decides its state", async () => {
  await using at = await opened();
  const intents = at.stripe.paymentIntents;
  expect((await intents.retrieve("pi_seeded", { expand: ["latest_charge"] })).status).toBe("succeeded");
  expect(await intents.capture("pi_seeded", { amount_to_capture: 300 })).toMatchObject({ amount_received: 300 });
  expect((await at.stripe.refunds.create({ payment_intent: "pi_seeded" })).amount).toBe(300);
  expect((await at.stripe.refunds.create({ payment_intent: "pi_other", amount: 5 })).payment_intent).toBe("pi_other");
  expect((await intents.confirm("pi_third")).status).toBe("succeeded");
  expect(await errorOf(intents.retrieve("order-7"))).toMatchObject({ statusCode: 404 });
});

test("a transfer cannot exceed its charge, and a full reversal takes it back", async () => {
  await using at = await opened();
  const { transfers } = at.stripe;
  const source_transaction = String((await at.stripe.paymentIntents.create(PAID)).latest_charge);
  const fields = { amount: 300, currency: "usd", destination: "acct_1", source_transaction };
  const { id } = await transfers.create(fields);
  expect(await errorOf(transfers.create(fields))).toMatchObject({ statusCode: 400 });
  await transfers.createReversal(id);
  expect(at.dependencies.log.calls.at(-1)?.made.undoes).toBe(id);
  expect((await transfers.list({ destination: "acct_1" })).data).toMatchObject([{ id, reversed: true }]);
});

test("a destination charge makes its transfer, and a refund can reverse it", async () => {
  await using at = await opened();
  const { id } = await at.stripe.paymentIntents.create({
    ...PAID,
    transfer_data: { destination: "acct_1", amount: 400 },
  });
  await at.stripe.refunds.create({ payment_intent: id, amount: 250, reverse_transfer: true });
  expect((await at.stripe.transfers.list()).data).toMatchObject([{ amount: 400, amount_reversed: 200 }]);
});

test("a parameter that is not modelled is refused and named, unless the file allows it", async () => {
  await using at = await opened({ ignoredParameters: ["test_clock"] });
  const { customers, paymentIntents: intents, charges } = at.stripe;
  const calls = [
    () => intents.confirm("pi_seeded", { amount_to_confirm: 1 }),
    () => intents.create({ ...PAID, payment_method_data: { type: "sepa_debit" } }),
    () => customers.retrieve("cus_seeded", { expand: ["subscriptions"] }),
    () => charges.search({ query: "payment_method_details.card.last4:4242" }),
  ];
  for (const call of calls) expect((await errorOf(call())).message).toContain("ignoredParameters");
  expect(at.dependencies.log.calls.map(({ made }) => made.parameter)).toEqual([
    "amount_to_confirm",
    "payment_method_data[type]",
    "expand[subscriptions]",
    "query[payment_method_details.card.last4]",
  ]);
  expect(idsOf(await charges.list())).toEqual([]);
  await customers.create({ test_clock: "clock_1" });
  const automatic_payment_methods = { enabled: true, allow_redirects: "never" } as const;
  const harmless = {
    automatic_payment_methods,
    off_session: true,
    return_url: "https://a.test",
    receipt_email: "a@a.test",
  };
  expect(await intents.create({ ...PAID, ...harmless })).toMatchObject({
    status: "succeeded",
    automatic_payment_methods,
  });
});
