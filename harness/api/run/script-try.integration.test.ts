/** Tries drafts against an order service in memory. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { severalResults } from "../../report/scripts/checks.ts";
import type { ScriptPlan } from "../../report/scripts/runtime.ts";
import { flawOf } from "./script-try.ts";

const PLAN: ScriptPlan = {
  secrets: [],
  keys: { key: "aaaaaaaaaaaa" },
  names: {},
  setup: [],
  requests: [{ method: "POST", path: "/orders", headers: { "idempotency-key": "{{key}}" } }],
  steps: [[0, 0]],
  cleanSteps: [[0], [0]],
  reads: [],
  fields: ["/id"],
  once: [0],
  rounds: 8,
  requestsMax: 16,
  pauseMs: 0,
  urls: 1,
};

async function flawAt(service: string, signal = new AbortController().signal): Promise<string | undefined> {
  const ids = new Map<unknown, number>();
  let [count, stock] = [0, 1];
  await using server = createServer(async ({ headers: { "idempotency-key": key } }, response) => {
    if (service === "throttles") return void response.writeHead(429).end();
    if (service === "has one item" && stock === 0 && !ids.has(key)) return void response.writeHead(409).end();
    const id = (service !== "varies its replays" && ids.get(key)) || ++count;
    if (service !== "is correct" && (service !== "races once" || count <= 2)) await sleep(400);
    ids.set(key, id);
    stock = 0;
    response.end(JSON.stringify({ id }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const reset = async (): Promise<void> => {
    stock = 1;
  };
  return await flawOf(
    { failure: "two orders", plan: PLAN, checks: [severalResults] },
    { urls, variables: {}, signal, reset },
  );
}

test.each(["races", "has one item"])("a script for a service that %s is offered", async (service) => {
  expect(await flawAt(service)).toBeUndefined();
});

test.each([
  ["is correct", "did not show the harm"],
  ["races once", "hit the race too rarely"],
  ["varies its replays", "also failed without the disturbance"],
  ["throttles", "could not decide: requests were refused with 429"],
])("a script for a service that %s is not offered, because it %s", async (service, flaw) => {
  expect(await flawAt(service)).toContain(flaw);
});

test("a script that was stopped is not offered", async () => {
  expect(await flawAt("races", AbortSignal.abort())).toContain("did not end in time");
});
