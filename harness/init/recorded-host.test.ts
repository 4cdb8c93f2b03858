import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { trafficTo } from "../http/traffic.ts";
import { recorded } from "../journeys/recordings/recorded.ts";
import { servedRequests } from "./recorded-host.ts";

const ALL = ["8090/tenants", "8090/plans", "8080/payments"].map((end) =>
  recorded({ method: "POST", url: `http://localhost:${end}`, headers: [], body: "{}" }),
);

test.for([
  ["/payments", "localhost:8080"],
  ["/plans", "localhost:8090"],
  ["/other", "localhost:8090"],
])("a service with the route %s gets the requests to %s", async ([route, host]) => {
  const server = createServer((request, response) => void response.writeHead(request.url === route ? 401 : 404).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect((await servedRequests(trafficTo([url], new AbortController().signal), ALL, () => true)).host).toBe(host);
});
