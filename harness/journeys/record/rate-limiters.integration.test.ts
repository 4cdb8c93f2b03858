// @module-tag redis
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

/** The counter grows before the check of the user if it is a rate limiter, and after that check if it is a quota. */
const SERVER = `import { createServer } from "node:http";
import { createClient } from ${JSON.stringify(import.meta.resolve("@redis/client"))};
const redis = await createClient({ url: process.env.REDIS_URL }).on("error", () => {}).connect();
const count = (kind) => kind === process.env.KIND && redis.multi().incr("n:1").expire("n:1", 3600, "NX").exec();
createServer(async ({ method, url, headers }, response) => {
  if (method === "GET") return response.end();
  await count("limiter");
  if (!headers.authorization) return response.writeHead(401).end("{}");
  if (url === "/login") return redis.set("session:" + crypto.randomUUID(), "ann").then(() => response.end("{}"));
  await count("quota");
  await redis.set("order:" + headers["idempotency-key"], "placed");
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `const headers = { authorization: "Bearer token-of-ann", "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/login", { method: "POST", headers: { authorization: headers.authorization } });
await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers, body: "{}" });`;

test.each([
  ["limiter", "pass"],
  ["quota", "inconclusive"],
])("a retry that raises the counter of a %s gives the verdict %s", async (KIND, verdict) => {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}", REDIS_URL: "${redis}", KIND },
    ready: "GET /",
  };
  const target = JSON.stringify({ name: "counter", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const { stdout, stderr } = await idemproof(
    ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--json"],
    { directory },
  );
  const report = JSON.parse(stdout);
  expect(report.verdict, stderr + JSON.stringify(report.routes)).toBe(verdict);
  expect(report.routes).toContainEqual(expect.objectContaining({ route: "POST /login", repeat: "runs-again" }));
});
