import { expect, test } from "vitest";
import { parse } from "yaml";
import { openMocks } from "../../../dev/testing/mocks.ts";
import { responseLine } from "../../../model/run/outbound.ts";
import { withDottedKeys } from "../../../target-file/schema/dotted-keys.ts";

const GUESS = { "POST /*": { body: { id: "${id}" } } };
const CHARGE = { amount: 5, customer: "cus_1", metadata: { reference: "ann:k-1" } };
const finds = "POST /charges";

async function provider(respond: object, settings = {}) {
  const mocks = await openMocks({ bank: { respond: { ...respond, ...GUESS, ...respond }, ...settings } });
  const store = mocks.dependencies.mocks[0]?.restorable() ?? expect.unreachable();
  const call = async (path: string, body?: object, method = body ? "POST" : "GET") => {
    const response = await fetch(new URL(path, mocks.urlOf("bank")), {
      method,
      body: body ? JSON.stringify(body) : null,
    });
    return (response.ok ? await response.json() : { status: response.status }) as Record<string, unknown>;
  };
  return { ...mocks, store, call };
}

test.each([
  ["reference=ann%3Ak-1&limit=10", 1],
  ["filter[ref]=ann:k-1&status=paid&created[gte]=1700000000", 1],
  ["query=metadata['reference']:'ann:k-1'", 1],
  ["customer=cus_1&reference=ann:k-2", 0],
  ["reference=k-1", 0],
  ["order=5", 0],
])("a list with %s has %i objects, and none after a restore", async (query, count) => {
  await using bank = await provider({ "GET /charges": { body: { data: [], total: 0 } } });
  const empty = await bank.store.read();
  const { id } = await bank.call("/charges", CHARGE);
  await bank.call("/refunds", CHARGE);
  expect(await bank.call(`/charges?${query}`)).toEqual({ data: Array(count).fill({ ...CHARGE, id }), total: count });
  await bank.store.write(empty);
  expect(await bank.call(`/charges?${query}`)).toEqual({ data: [], total: 0 });
});

test("an object is found by its id or its reference, until it is deleted", async () => {
  const body = { charge: { id: "${id}", state: "paid" } };
  await using bank = await provider({
    "GET /status/*": { finds, body, notFound: { body: { charge: null } } },
    "DELETE /*": { body: {} },
  });
  const { id } = await bank.call("/charges", CHARGE);
  expect(await bank.call(`/charges/${id}`)).toEqual({ ...CHARGE, id });
  expect(await bank.call("/status/ann%3Ak-1")).toEqual({ charge: { ...CHARGE, id, state: "paid" } });
  await bank.call(`/charges/${id}`, undefined, "DELETE");
  expect(await bank.call("/status/ann%3Ak-1")).toEqual({ charge: null });
});

test("a declined call creates no object, and the mock reports its own 404", async () => {
  await using bank = await provider({ [finds]: { status: 402 } });
  await bank.call("/charges", CHARGE);
  expect(await bank.call("/charges?reference=ann:k-1")).toEqual({ status: 404 });
  expect((await bank.store.read()).guesses).toMatchObject([{ route: "GET /charges", found: [] }]);
});

test("a pasted line wins over `POST /*`, and its search is no effect", async () => {
  const line = responseLine(
    { dependency: "bank", route: "POST /v1.2/search" },
    { finds, status: 200, headers: {}, body: [] },
  );
  const file = withDottedKeys(parse(`dependencies: { bank: { respond: ${JSON.stringify(GUESS)} } }\n${line}`));
  await using bank = await provider(
    (file as { dependencies: { bank: { respond: object } } }).dependencies.bank.respond,
  );
  await bank.call("/charges", CHARGE);
  expect(await bank.call("/v1.2/search", { reference: "ann:k-1" })).toMatchObject([CHARGE]);
  expect(bank.results()).toEqual(["executed", "read"]);
});

test.each([
  ["reference=ann:k-1&skip=0&from=1700000000", undefined, 0, ["skip, from"]],
  ["skip=0", undefined, 0, ["skip"]],
  ["reference=ann:k-1&skip=0", ["skip"], 1, []],
  ["reference=ann:k-1&skip=0", [], 0, []],
  ["reference=ann:k-2&skip=0", undefined, 0, []],
  ["customer=cus_1&reference=ann:k-2", undefined, 0, []],
])("a lookup with %s that ignores %j finds %i objects, and asks about %j", async (query, ignored, count, asked) => {
  await using bank = await provider({ "GET /charges": { finds, body: [] } }, ignored && { ignoredParameters: ignored });
  await bank.call("/charges", CHARGE);
  expect(await bank.call(`/charges?${query}`)).toHaveLength(count);
  expect((await bank.store.read()).guesses?.map(({ parameter }) => parameter)).toEqual(asked);
});

test("without a journey, the call itself has the parameter that hid an object", async () => {
  await using at = await openMocks({ bank: { respond: { "GET /charges": { finds, body: [] }, ...GUESS } } });
  await fetch(new URL("/charges", at.urlOf("bank")), { method: "POST", body: JSON.stringify(CHARGE) });
  await fetch(new URL("/charges?customer=cus_1&skip=0", at.urlOf("bank")));
  expect(at.dependencies.log.calls.map(({ made }) => made.parameter)).toEqual([undefined, "skip"]);
});
