import { afterAll, expect, test } from "vitest";
import { readClient } from "../../clients/client-file.ts";
import type { DescribedClient, Place } from "../../model/client/client.ts";
import type { Account } from "../../model/run/account.ts";
import { Reaper } from "../process/reaper.ts";
import { listen } from "./addresses.ts";
import { type MockOptions, mockApi } from "./mock-api.ts";

const reaper = new Reaper();
afterAll(() => reaper[Symbol.asyncDispose]());

async function served(contract: string, options: Partial<MockOptions> = {}, more: Partial<DescribedClient> = {}) {
  const client = { ...(await readClient(undefined, { contract })), ...more };
  const addresses = await listen(mockApi(client, { mishaps: [], workMs: 0, ...options }), client.file, reaper);
  const { url } = addresses.names;
  return {
    ...addresses,
    post: (key: string | null, body = '{"amount":1,"currency":"usd"}', path = "/v1/charges") =>
      fetch(url + path, { method: "POST", body, headers: key === null ? {} : { "idempotency-key": key } }),
    effects: async () => ((await (await fetch(`${url}/lab/account`)).json()) as Account).charges.length,
  };
}

test.each([
  ["stripe-v1", "idempotent-replayed", { other: 400, otherPath: 400, missing: 201 }],
  ["strict", "idempotency-replayed", { other: 422, otherPath: 201, missing: 400 }],
])("the mock treats keys as %s promises", async (contract, marker, statuses) => {
  using mock = await served(contract);
  const first = await (await mock.post("k")).text();
  const replay = await mock.post("k", '{ "currency": "usd", "amount": 1 }');
  expect([await replay.text(), replay.headers.get(marker), await mock.effects()]).toEqual([first, "true", 1]);
  expect({
    other: (await mock.post("k", '{"amount":2}')).status,
    otherPath: (await mock.post("k", undefined, "/v1/refunds")).status,
    missing: (await mock.post(null)).status,
  }).toEqual(statuses);
});

test.each([
  ["adyen", [201, 422]],
  ["zalando", [201, 201]],
])("under %s, two requests in flight get %j and take effect once", async (contract, statuses) => {
  using mock = await served(contract, { workMs: 400 });
  const responses = await Promise.all([mock.post("k"), mock.post("k")]);
  expect([responses.map(({ status }) => status).sort(), await mock.effects()]).toEqual([statuses, 1]);
});

test.each([
  ["lost", 1],
  ["truncated", 1],
  ["reset", 0],
] as const)("%s gives no whole response, and %d effects", async (fault, effects) => {
  using mock = await served("strict", { mishaps: [fault] });
  await expect(mock.post("k").then((response) => response.text())).rejects.toThrow();
  expect(await mock.effects()).toBe(effects);
  expect([(await mock.post("k")).status, await mock.effects()]).toEqual([201, 1]);
});

test("a test can request faults, and reset the mock", async () => {
  using mock = await served("strict");
  expect((await mock.post(null, '["fire"]', "/lab/faults")).status).toBe(400);
  await mock.post(null, "[429]", "/lab/faults");
  expect([(await mock.post("k")).status, (await mock.post("k")).status]).toEqual([429, 201]);
  await mock.post(null, "", "/lab/reset");
  expect(await mock.effects()).toBe(0);
});

test.each<[Place, (key: string, attempt: number) => [string | null, string?, string?]]>([
  [{ header: "Idempotency-Key", pattern: "id/(\\w+)" }, (key, attempt) => [`attempt/${attempt} id/${key}`]],
  [{ body: "/a/key" }, (key) => [null, JSON.stringify({ a: { key } })]],
  [{ graphql: "input.key" }, (key) => [null, JSON.stringify({ variables: { input: { key } } })]],
  [{ pattern: "<key>(.*)</key>" }, (key) => [null, `<key>${key}</key>`]],
  [{ query: "key" }, (key) => [null, "{}", `/orders?key=${key}`]],
  [{ path: "/orders/(.+)" }, (key) => [null, "{}", `/orders/${key}`]],
])("the key is found at %j", async (key, request) => {
  using mock = await served("strict", {}, { key });
  for (const [attempt, name] of ["k1", "k1", "k2"].entries())
    expect((await mock.post(...request(name, attempt))).status).toBe(201);
  expect(await mock.effects()).toBe(2);
});
