// @module-tag redis
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

/** A visit is counted after its response. An order takes longer than that. */
const SERVER = `import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from ${JSON.stringify(import.meta.resolve("@redis/client"))};
const redis = await createClient({ url: process.env.REDIS_URL }).on("error", () => {}).connect();
createServer(async ({ method, url, headers }, response) => {
  if (url === "/visit") sleep(120).then(() => redis.set("visited", "yes"));
  if (method === "POST") await sleep(150).then(() => redis.set("order:" + headers["idempotency-key"], "placed"));
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/visit");
const headers = { "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers, body: "{}" });`;

test("a write after the response to a GET is not taken for the work of the next request", async () => {
  const start = { command: "exec node server.mjs", env: { PORT: "${port}", REDIS_URL: "${redis}" }, ready: "GET /" };
  const target = JSON.stringify({ name: "visits", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--route", "POST /orders", "--json"];
  const { stdout, stderr } = await idemproof(words, { directory });
  const { verdict, routes } = JSON.parse(stdout);
  expect(verdict, stderr + JSON.stringify(routes)).toBe("pass");
});
