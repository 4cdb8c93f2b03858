// @module-tag linux
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

/** It has no database. A made-up token breaks its test, and then the guessed response of a mock does. */
const SERVICE = `
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
const { env } = process;
async function startFakeBank() {
  const bank = createServer((_, response) => response.writeHead(201).end()).listen(0, "127.0.0.1");
  await once(bank, "listening");
  return "http://127.0.0.1:" + bank.address().port;
}
env.BANK_URL ||= await startFakeBank();
for (const [name, value] of Object.entries({ SHOP_SECRET: "local" })) env[name] ??= value;
createServer(async ({ method, headers }, response) => {
  if (method === "GET") return response.end();
  if (headers.authorization !== env.SHOP_SECRET) return response.writeHead(401).end();
  const { status } = await fetch(env.BANK_URL + "/charges", { method: "POST" });
  if (status === 201) appendFileSync("orders.jsonl", "{}\\n");
  response.writeHead(status === 201 ? 201 : 500).end();
}).listen(env.PORT, "127.0.0.1");`;
const TEST = `
const { ok } = await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers: { authorization: "local" } });
process.exit(ok ? 0 : 1);`;

test("init takes back a secret and a mock that break the test of a service with plain files", {
  timeout: 120_000,
}, async () => {
  const directory = await temporaryFiles({
    "package.json": JSON.stringify({ scripts: { start: "node server.mjs" } }),
    "server.mjs": SERVICE,
    "test/smoke.mjs": TEST,
  });
  const { code, stdout, stderr } = await idemproof(["init", "--yes", "--record-command", "node test/smoke.mjs"], {
    directory,
  });
  expect(code, stderr).toBe(0);
  expect(stdout).toContain("does not set BANK_URL");
  expect(await readFile(join(directory, "target.yaml"), "utf8")).not.toMatch(
    /^ *(BANK_URL|SHOP_SECRET|dependencies):/m,
  );
});
