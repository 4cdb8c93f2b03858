import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { trafficTo } from "../../http/traffic.ts";
import { readyRequest } from "./ready.ts";

test("a service that responds with 500 to a whole round of probes gets another round", async () => {
  let rounds = 0;
  await using server = createServer(({ url }, response) => {
    rounds += Number(url === "/health");
    response.writeHead(rounds > 1 && url === "/healthz" ? 200 : 500).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await readyRequest(trafficTo([url], new AbortController().signal))).toEqual({ ready: "GET /healthz" });
});
