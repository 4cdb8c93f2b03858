import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { openMocks } from "../../dev/testing/mocks.ts";

type Body = Record<string, string | number>;
type Answer = readonly [status: number, body: Body];

/** Starts a fake bank. It refunds a payment up to its amount, and pays all payouts from one balance. */
async function teamsBank({ honoursKeys = true, settings = {} } = {}) {
  const payments = new Map<string, { amount: number; refunded: number }>();
  const keys = new Map<string, { readonly request: string; readonly answer: Answer }>();
  const sent: string[] = [];
  let balance = 250;
  const execute = (method: string, [, kind, id = "", action]: readonly string[], amount: number): Answer => {
    const [newId, payment] = [`x1_${randomUUID()}`, payments.get(id)];
    if (kind === "payouts") balance -= amount;
    if (kind === "payouts") return balance < 0 ? [422, {}] : [201, { id: newId }];
    if (id === "") return payments.set(newId, { amount, refunded: 0 }) && [201, { id: newId }];
    if (payment === undefined) return [404, {}];
    if (method === "GET") return [200, { id, ...payment }];
    if (action !== "refunds" || payment.refunded + amount > payment.amount) return [422, {}];
    payment.refunded += amount;
    return [201, { id: newId, payment_id: id }];
  };
  const server = createServer(async (request, response) => {
    const { method = "", url = "", headers } = request;
    const [body, key] = [await text(request), honoursKeys && headers["idempotency-key"]];
    const used = keys.get(String(key));
    const again: Answer | undefined = used && (used.request === url + body ? used.answer : [409, {}]);
    const answer = again ?? execute(method, url.split("/"), Number(JSON.parse(body || "{}").amount));
    if (key && !used) keys.set(String(key), { request: url + body, answer });
    sent.push(`${method} ${url}`);
    response.writeHead(answer[0], { "content-type": "application/json" }).end(JSON.stringify(answer[1]));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const forward = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const mocks = await openMocks({ bank: { forward, ...settings } });
  const store = mocks.dependencies.mocks[0]?.restorable() ?? expect.unreachable();
  onTestFinished(async () => {
    for (const one of [store, mocks]) await one[Symbol.asyncDispose]();
    server.close();
  });
  const call = async (path: string, body?: Body, key?: string): Promise<Body> => {
    const headers = { "content-type": "application/json", ...(key && { "idempotency-key": key }) };
    const request = body ? { method: "POST", headers, body: JSON.stringify(body) } : {};
    const response = await fetch(new URL(path, mocks.urlOf("bank")), request);
    return { status: response.status, ...((await response.json()) as Body) };
  };
  const doubts = async () => ((await store.read()).doubts ?? []).map(({ text }) => text);
  return { store, call, doubts, sent, payments };
}

test("after a restore, a call gets its first response under any key, and a used key is free for another payload", async () => {
  const { store, call, doubts } = await teamsBank();
  const empty = await store.read();
  const recorded = await call("/payments", { amount: 100 }, "k");
  await store.write(empty);
  expect([await call("/payments", { amount: 100 }, "j"), await call("/payments", { amount: 100 }, "j")]).toEqual([
    recorded,
    recorded,
  ]);
  expect(await call("/payments", { amount: 100 }, "other")).not.toEqual(recorded);
  await store.write(empty);
  expect(await call("/payments", { amount: 7 }, "k")).toMatchObject({ status: 201 });
  expect(await call("/payments", { amount: 8 }, "k")).toMatchObject({ status: 409 });
  expect(await doubts()).toEqual([]);
});

test("a play finds an object as its own calls have left it, although later calls have used it up", async () => {
  const { store, call, doubts } = await teamsBank();
  const { id } = await call("/payments", { amount: 100 }, "k");
  const paid = await store.read();
  const refund = (amount: number, key?: string) => call(`/payments/${id}/refunds`, { amount }, key);
  await refund(40);
  await refund(60);
  await store.write(paid);
  expect(await call(`/payments/${id}`)).toMatchObject({ id, refunded: 0 });
  const refunds = [await refund(40), await refund(40, "j"), await refund(40, "j"), await refund(40)];
  expect(refunds.map(({ status }) => status)).toEqual([201, 201, 201, 422]);
  expect(refunds[2]).toEqual({ ...refunds[1], payment_id: id });
  expect(await call(`/payments/${id}`)).toMatchObject({ id, refunded: 80 });
  expect(await doubts()).toEqual([]);
});

test("a refusal that other plays may have caused is a doubt, until the next restore", async () => {
  const { store, call, doubts } = await teamsBank();
  const empty = await store.read();
  await call("/payouts", { amount: 100 }, "k");
  await call("/payouts", { amount: 150 }, "j");
  await store.write(empty);
  await call("/payouts", { amount: 100 }, "k");
  expect(await call("/payouts", { amount: 100 }, "new")).toMatchObject({ status: 422 });
  expect(await doubts()).toEqual([
    expect.stringMatching(/may have caused its 422 to POST \/payouts\. Replace dependencies.bank.forward/),
  ]);
  await store.write(empty);
  expect(await doubts()).toEqual([]);
});

test("an object that the mock has lost is a doubt", async () => {
  const { store, call, doubts, payments } = await teamsBank();
  const { id } = await call("/payments", { amount: 100 }, "k");
  await store.write(await store.read());
  payments.clear();
  await call(`/payments/${id}/refunds`, { amount: 1 });
  expect(await doubts()).toEqual([expect.stringContaining("404")]);
});

test.each([
  [{}, 1],
  [{ key: { header: "Idempotency-Key" } }, 0],
  [{ ignoresKeys: true }, 0],
])("with %j, a mock that executes a key twice gives %i doubts", async (settings, count) => {
  const { call, doubts } = await teamsBank({ honoursKeys: false, settings });
  for (const _ of [1, 2]) await call("/payments", { amount: 100 }, "k");
  expect(await doubts()).toHaveLength(count);
});

test("a call without a key that shares nothing with others reaches the mock in each play", async () => {
  const { store, call, sent } = await teamsBank();
  const empty = await store.read();
  for (const _ of [1, 2]) await call("/payments", { amount: 100 }).then(() => store.write(empty));
  expect(sent).toEqual(["POST /payments", "POST /payments"]);
});
