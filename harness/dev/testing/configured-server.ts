/**
 * A test service with a realistic startup. It reads a JSON config file, and opens an extra admin port. It crashes if
 * another replica is initialising the data folder. Every response contains the config.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const text = readFileSync(process.argv[2] ?? "", "utf8");
const { port, admin, data } = JSON.parse(text) as { port: number; admin: number; data: string };
if (!existsSync(join(data, "done"))) {
  mkdirSync(join(data, "lock"));
  await sleep(500);
  writeFileSync(join(data, "done"), "");
}
for (const one of [admin, port]) createServer((_, response) => response.end(text)).listen(one, "127.0.0.1");
