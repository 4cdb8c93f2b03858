import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { routesServedBy } from "./documented.ts";

const PATHS = { "/orders": { get: {}, post: {} }, "/orders/{id}": { parameters: [], delete: {} } };
const SENT = ["GET /health", "POST /shop/v1/orders?a=1", "GET /shop/v1/orders/7"];

/** Lists the routes of a service that serves `document` at `path`, and its home page at every other path. */
async function routesWith(path: string, document: object) {
  const text = JSON.stringify({ openapi: "3.0.3", paths: PATHS, ...document });
  await using server = createServer(({ url }, response) => response.end(url === path ? text : "<html>"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const routes = await routesServedBy(url, [], SENT, new AbortController().signal);
  return routes?.map(({ route }) => route);
}

test.each([
  ["/shop/v1/v3/api-docs", {}],
  ["/openapi.json", { servers: [{ url: "https://example.com/gateway" }, { url: "/shop/v1" }] }],
])("the document at %s gives the writing routes with their prefix", async (path, document) => {
  expect(await routesWith(path, document)).toEqual(["POST /shop/v1/orders", "DELETE /shop/v1/orders/:id"]);
});

test("a service without a document at the usual paths has no such list", async () => {
  expect(await routesWith("/elsewhere", {})).toBeUndefined();
});
