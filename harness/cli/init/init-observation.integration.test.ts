import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../environment/port.ts";

const PARTIAL = "start: { command: exec node server.js, replicas: 1 }";

async function init(files: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const directory = await temporaryFiles({ "target.yaml": PARTIAL, ...files });
  const ran = await idemproof(["init", "target.yaml", "--yes", "--skip-database-check", ...args], { directory });
  const text = await readFile(join(directory, "target.yaml"), "utf8");
  return { ...ran, text, file: parse(text) };
}

test("a variable from the log, the one that moves the port, and a header from a refusal get into the file", async () => {
  const server = `
    const settings = process.env, made = new Map();
    if (!settings["SHOP" + "_SECRET"]) throw new Error("SHOP_SECRET is required");
    require("node:http").createServer(({ method, headers }, response) => {
      if (method === "GET") return response.writeHead(401).end();
      if (!headers["x-shop-id"]) return response.writeHead(400).end("X-Shop-Id is required");
      const key = headers["idempotency-key"] ?? Math.random();
      response.writeHead(201).end(JSON.stringify({ id: made.get(key) ?? made.set(key, made.size).get(key) }));
    }).listen(settings.SHOP_DOOR ?? ${await freePort()}, "127.0.0.1");`;
  const { code, stderr, file, text } = await init({ "server.js": server }, "--request", "POST /orders");
  expect(code, stderr).toBe(0);
  expect(file.start).toMatchObject({
    env: { SHOP_SECRET: expect.any(String), SHOP_DOOR: "${port}" },
    readyStatus: 401,
  });
  expect(file.callers.caller.headers).toEqual({ "x-shop-id": "1" });
  expect(text).not.toContain("FIX");
}, 120_000);
