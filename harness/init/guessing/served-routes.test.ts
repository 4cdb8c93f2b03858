import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { trafficTo } from "../../http/traffic.ts";
import type { Route } from "../../service/source/routes.ts";
import { servedRoutes } from "./served-routes.ts";

test("a destructive route is not sent, and gets the prefix of the served ones", async () => {
  const paths: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    paths.push(url);
    response.writeHead(url.startsWith("/api/") ? 400 : 404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const routes = ["/pin/reset", "/wallets"].map(
    (path): Route => ({ path, otherPaths: [`/api${path}`], source: { path: "app.js", text: "" }, code: "" }),
  );
  const served = await servedRoutes(trafficTo([url], new AbortController().signal), routes);
  expect(served.map(({ path }) => path)).toEqual(["/api/pin/reset", "/api/wallets"]);
  expect(paths.join()).not.toContain("reset");
});
