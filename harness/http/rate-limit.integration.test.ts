import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { Client } from "../operations/detect/client.ts";
import { parseTarget } from "../target-file/target-file.ts";
import { RateLimit } from "./rate-limit.ts";
import { trafficTo } from "./traffic.ts";

test("a rate limit is named once, and requests and setups share the time to wait for it", async () => {
  const headers = { "retry-after": "5" };
  await using server = createServer((_, response) => response.writeHead(429, headers).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const lines: string[] = [];
  const limit = new RateLimit((line) => lines.push(line), ["THROTTLE_HITS"]);
  const refusal = { kind: "responded", status: 429, headers, body: { text: "", bytes: 0 } } as const;
  for (let waits = 0; waits < 13; waits += 1) limit.allowWait(refusal);
  const clientOf = (more: object) => {
    const operations = { create: { request: { method: "POST", path: "/orders" }, success: [201], ...more } };
    const target = parseTarget({ name: "shop", urls: [url], operations }, ".", () => new Failure("usage", "no target"));
    return Client.open(trafficTo([new URL(url)], new AbortController().signal, limit), target);
  };
  const setup = { cart: { request: { method: "POST", path: "/carts" } } };
  await expect((await clientOf({ setup })).send()).rejects.toThrow(/429 again and again.*THROTTLE_HITS/);
  await expect((await clientOf({})).send()).rejects.toThrow(/429 again and again.*THROTTLE_HITS/);
  expect(lines).toEqual([expect.stringMatching(/responds with 429.*THROTTLE_HITS/)]);
});
