import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { redacted, secretsOf } from "../model/target/secrets.ts";
import { readTarget } from "./target-file.ts";

const TARGET = `name: shop
start: { command: "node --env-file=settings server.js \${port}", directory: api, ready: GET /health }
operations: { orders: { request: { path: /orders } } }`;

async function logged(files: Record<string, string>, log: string): Promise<string> {
  const directory = await temporaryFiles({ "target.yaml": TARGET, "api/server.js": "", ...files });
  return redacted(log, secretsOf((await readTarget(join(directory, "target.yaml"))).file));
}

test.each([
  ["api/.env", "\ufeffMAIL_PASSWORD=sunshine\r\nA=1\r\n", "sunshine"],
  [".env.local", 'export PARTNER="Zq7Lw2Xv9Kp4" # theirs', "Zq7Lw2Xv9Kp4"],
  ["api/config/dev.env", "DATABASE_URL=postgres://shop:p%40ssing@db.test/shop", "p@ssing"],
  ["api/settings", `ACCOUNT='{"private_key":"moonlight"}'`, "moonlight"],
  ["api/.env", `PEM=${["BEGIN", "END"].map((one) => `-----${one} PRIVATE KEY-----`).join("\nMIIEvQIB\n")}`, "MIIEvQIB"],
])("a run hides the secret of %s in %j", async (name, text, secret) => {
  expect(await logged({ [name]: text }, `got ${secret}`)).toBe("got [redacted]");
});

test("settings stay readable", async () => {
  const text = `NODE_ENV=development
KEY_HEADER=Idempotency-Key
REDIS_KEY=open_orders
TOKEN_TTL_MS=86400000
PRICE_ID=price_1Zq7Lw2Xv9
AUTH_URL=https://auth.example.com/token
ADMIN_PASSWORD=postgres
DB_NAME=shop_dev
DB_PASSWORD=shop_dev`;
  expect(await logged({ "api/.env": text }, text)).toBe(text);
});
