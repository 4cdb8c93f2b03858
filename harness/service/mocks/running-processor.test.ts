import { expect, test } from "vitest";
import { CallFaults } from "./call-faults.ts";
import { openProcessor, type Processor } from "./running-processor.ts";

function charge({ url }: Processor, changes: object = {}, signal: AbortSignal | null = null): Promise<Response> {
  const body = JSON.stringify({ amount: "1999", currency: "usd", reference: "op", ...changes });
  return fetch(`${url}/charges`, { method: "POST", headers: { "idempotency-key": "k" }, body, signal });
}

const query = ({ url }: Processor) => fetch(`${url}/charges?key=k`);
const results = async (processor: Processor) => (await processor.account()).calls.map(({ result }) => result);

test("a key charges once, and the account has every call", async () => {
  using processor = await openProcessor(true, new CallFaults());
  const responses = [await query(processor), await charge(processor), await charge(processor)];
  responses.push(await charge(processor, { amount: 1 }), await query(processor));
  responses.push(await charge(processor, { reference: "" }));
  expect(responses.map(({ status }) => status)).toEqual([404, 201, 201, 422, 200, 400]);
  expect(await results(processor)).toEqual(["unknown", "charged", "replayed", "mismatch", "found"]);
  expect((await processor.account()).charges).toMatchObject([{ reference: "op", amount: "1999", currency: "usd" }]);
});

test("a processor that ignores keys charges for each call, and still finds a charge by its key", async () => {
  using processor = await openProcessor(false, new CallFaults());
  for (const send of [charge, charge, query]) await send(processor);
  expect(await results(processor)).toEqual(["charged", "charged", "found"]);
});

test("faults reach only their marker: a 503, a stall, and a decline that a query shows", async () => {
  const faults = new CallFaults();
  using processor = await openProcessor(true, faults);
  const cure = await faults.instruct("op", [{ do: "fail-before" }, { do: "stall-before" }, { do: "decline" }]);
  const unused = await faults.instruct("other", [{ do: "decline" }]);
  expect((await charge(processor)).status).toBe(503);
  const stop = new AbortController();
  const stalled = charge(processor, {}, stop.signal).catch((error: unknown) => error);
  await expect.poll(() => results(processor)).toHaveLength(2);
  expect((await charge(processor)).status).toBe(402);
  expect(await (await query(processor)).json()).toMatchObject({ reference: "op", status: "declined" });
  stop.abort();
  expect(await stalled).toMatchObject({ name: "AbortError" });
  expect([await cure(), await unused()]).toEqual([{ hasFired: true }, { hasFired: false }]);
});
