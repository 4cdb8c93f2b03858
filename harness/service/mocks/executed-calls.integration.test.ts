import { expect, test } from "vitest";
import { openMocks } from "../../dev/testing/mocks.ts";
import { rowsOf } from "../../model/run/table-state.ts";

const respond = { "POST /*": { status: 201, body: { id: "${id}" } }, "PUT /*": { status: 200, body: {} } };

async function provider(declared: object) {
  const mocks = await openMocks({ bank: declared });
  const store = mocks.dependencies.mocks[0]?.restorable() ?? expect.unreachable();
  const call = async (line: string, key?: string) => {
    const [method = "", path = "", form] = line.split(" ");
    const request = {
      method,
      headers: key ? { "idempotency-key": key } : {},
      body: form ? new URLSearchParams(form) : null,
    };
    return (await (await fetch(new URL(path, mocks.urlOf("bank")), request)).json()) as Record<string, unknown>;
  };
  const rows = async (route: string) => rowsOf((await store.read()).tables.get(`${route} at bank`));
  return { ...mocks, store, call, rows };
}

test("a call on a restored state gets the same id, even after a call to another route", async () => {
  await using bank = await provider({ respond });
  const first = await bank.store.read();
  const recorded = await bank.call("POST /pay a=1");
  expect(await bank.call("POST /pay a=1")).not.toEqual(recorded);
  await bank.store.write(first);
  await bank.call("POST /mail a=1");
  expect(await bank.call("POST /pay a=1")).toEqual(recorded);
  expect(await bank.rows("POST /pay")).toEqual([{ url: "/pay", body: '{"a":"1"}' }]);
});

test.each([
  [{}, 1],
  [{ key: { header: "idempotency-key" } }, 1],
  [{ ignoresKeys: true }, 2],
])("with %j, two calls under one key make %i rows and ids, and a restore frees the key", async (settings, count) => {
  await using bank = await provider({ respond, ...settings });
  const first = await bank.store.read();
  for (const _ of ["recording", "trial"]) {
    const replies = [await bank.call("POST /pay a=1", "k"), await bank.call("POST /pay a=1", "k")];
    expect(new Set(replies.map(({ id }) => id)).size).toBe(count);
    expect(await bank.rows("POST /pay")).toHaveLength(count);
    await bank.store.write(first);
  }
});

const GUESSED = { key: { header: "idempotency-key" }, keyConfirmed: false };

test.each([
  [GUESSED, "POST /pay a=1", 1],
  [GUESSED, "POST /pay a=2", 1],
  [{ ...GUESSED, key: { body: "/a" } }, "POST /pay a=1", 1],
  [GUESSED, "PUT /pay a=1", 0],
  [{ ...GUESSED, safe: ["POST /*"] }, "POST /pay a=1", 0],
  [{ ...GUESSED, keyConfirmed: true }, "POST /pay a=1", 0],
  [{ ...GUESSED, ignoresKeys: true }, "POST /pay a=1", 0],
  [{ key: GUESSED.key }, "POST /pay a=1", 0],
])("with %j, the repeat %s makes %i drops on a guess", async (settings, repeat, expected) => {
  await using bank = await provider({ respond, ...settings });
  await bank.call(repeat.replace("a=2", "a=1"), "k");
  await bank.call(repeat, "k");
  expect((await bank.store.read()).droppedCalls).toHaveLength(expected);
});

test("a row has no provider key, and a repeated PUT adds no row", async () => {
  await using bank = await provider({ respond, key: { body: "/token" } });
  for (const line of ["POST /pay token=k&a[b]=1", "PUT /plan a=1", "PUT /plan a=1", "PUT /plan a=2"])
    await bank.call(line);
  expect(await bank.rows("POST /pay")).toEqual([{ url: "/pay", body: '{"a.b":"1"}' }]);
  expect(await bank.rows("PUT /plan")).toHaveLength(2);
});

test("Stripe's objects and keys come back, backwards and forwards", async () => {
  await using bank = await provider({ preset: "stripe" });
  const pay = () =>
    bank.call("POST /v1/payment_intents amount=500&currency=usd&confirm=true&payment_method=pm_card_visa", "k");
  const empty = await bank.store.read();
  const { id } = await pay();
  const [paid, charges] = [await bank.store.read(), await bank.call("GET /v1/charges")];
  const refund = await bank.call(`POST /v1/refunds payment_intent=${id}`);
  await bank.store.write(empty);
  expect(await bank.call("GET /v1/charges")).toMatchObject({ data: [] });
  expect(await pay()).toMatchObject({ id });
  await bank.store.write(paid);
  expect(await pay()).toMatchObject({ id });
  expect(await bank.call("GET /v1/charges")).toEqual(charges);
  expect(await bank.call(`POST /v1/refunds payment_intent=${id}`)).toMatchObject({ id: refund["id"], amount: 500 });
});

test("a mock takes the state of the same mock in another environment, and leaves that one alone", async () => {
  await using first = await provider({ preset: "stripe" });
  await using clone = await provider({ preset: "stripe" });
  const pay = "POST /v1/payment_intents amount=500&currency=usd&confirm=true&payment_method=pm_card_visa";
  const { id } = await first.call(pay, "k");
  const [paid, charges] = [await first.store.read(), await first.call("GET /v1/charges")];
  for (const _ of ["control", "trial"]) {
    await clone.store.write(paid);
    expect(await clone.call("GET /v1/charges")).toEqual(charges);
    expect(await clone.call(pay, "k")).toMatchObject({ id });
    expect(await clone.call(`POST /v1/refunds payment_intent=${id}`)).toMatchObject({ amount: 500 });
    expect(await first.call("GET /v1/charges")).toEqual(charges);
  }
});
