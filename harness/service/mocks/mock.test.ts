import { expect, test } from "vitest";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { dependencies } from "../../model/target/target-dependencies.ts";
import type { Reply } from "../processor/processor-server.ts";
import { CallFaults } from "./call-faults.ts";
import { CallLog } from "./call-log.ts";
import { Mock } from "./mock.ts";

const PAYMENT = "amount=500&currency=usd&payment_method=pm_card_visa&confirm=true";

function mockOf(file: unknown, faults = new CallFaults(), log = new CallLog(false, () => false)) {
  const { one } = dependencies.parse({ one: file });
  if (one === undefined) throw new Error("no dependency");
  const mock = new Mock("one", one, log, faults);
  const send = async (route: string, text = "", key?: string) => {
    const [method = "", path = ""] = route.split(" ");
    const headers = { "content-type": "application/x-www-form-urlencoded", "idempotency-key": key };
    const request = { method, path, query: "", headers, body: Buffer.from(text), left: new AbortController().signal };
    const { call, reaction } = await mock.serve(request, null);
    return { result: call.result, reaction, body: JSON.parse(String((reaction as Reply).body)) };
  };
  return { mock, send };
}

test("a key is forgotten by its last use, and not by its first", async () => {
  const { mock, send } = mockOf({ preset: "stripe" });
  const pay = async (key: string) => (await send("POST /v1/payment_intents", PAYMENT, key)).result;
  for (const key of ["old", "retried"]) await pay(key);
  const time = performance.now();
  await pay("retried");
  mock.forgetBefore(time);
  expect([await pay("old"), await pay("retried")]).toEqual(["executed", "replayed"]);
});

test("old objects are forgotten, except those from seed data and those that a remaining object names", async () => {
  const { mock, send } = mockOf({ preset: "stripe" });
  const customer = (await send("POST /v1/customers")).body.id;
  await send("POST /v1/payment_intents", PAYMENT);
  const used = (await send("POST /v1/payment_intents", `${PAYMENT}&customer=${customer}`)).body;
  await send("POST /v1/customers/cus_seeded", "name=Ada");
  const time = performance.now();
  await send(`GET /v1/payment_intents/${used.id}`);
  mock.forgetBefore(time);
  const ids = async (path: string) => (await send(`GET /v1/${path}`)).body.data.map(({ id }: { id: string }) => id);
  expect(await ids("payment_intents")).toEqual([used.id]);
  expect(await ids("charges")).toEqual([used.latest_charge]);
  expect(await ids("customers")).toEqual(["cus_seeded", customer]);
});

test("the last PUT of a URL is forgotten", async () => {
  const { mock, send } = mockOf({ respond: { "PUT /users/*": { body: {} } } });
  const put = async () => (await send("PUT /users/1")).result;
  expect([await put(), await put()]).toEqual(["executed", "replayed"]);
  mock.forgetBefore(Infinity);
  expect(await put()).toBe("executed");
});

async function stripeThatWill(behaviour: ProcessorBehaviour) {
  const faults = new CallFaults();
  const log = new CallLog(true, () => false);
  const request = { method: "POST", path: "/pay" };
  const attempt = {
    payload: { kind: "original" },
    operation: "op",
    reference: "op",
    endpoint: "pay",
    key: null,
    caller: "ann",
    query: "",
    request,
  };
  log.owners.request(attempt as Attempt, null);
  const { send } = mockOf({ preset: "stripe" }, faults, log);
  await faults.instruct("op", [behaviour], "POST /v1/payment_intents at one");
  return send;
}

test("Stripe refuses a throttled call in its own form, and executes the retry with the same key", async () => {
  const send = await stripeThatWill({ do: "throttle-before" });
  const refused = await send("POST /v1/payment_intents", PAYMENT, "key");
  expect(refused).toMatchObject({ result: "failed", body: { error: { code: "rate_limit" } } });
  expect(refused.reaction).toMatchObject({ status: 429, headers: { "retry-after": "1" } });
  expect((await send("POST /v1/payment_intents", PAYMENT, "key")).result).toBe("executed");
});

test.each([
  ["decline", 402, "replayed"],
  ["refuse-before", 400, "executed"],
] as const)("after the fault %s, a call gets a %i and its retry is %s", async (fault, status, retry) => {
  const send = await stripeThatWill({ do: fault });
  const pay = () => send("POST /v1/payment_intents", PAYMENT, "key");
  expect(await pay()).toMatchObject({ result: "declined", reaction: { status } });
  expect((await pay()).result).toBe(retry);
});
