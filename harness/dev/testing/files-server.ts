/**
 * A test service that stores its data as files in the folder `DATA`. Each order creates a file (by renaming a temporary
 * one), a ledger line, and a request log line. `/again` also stores the order on each retry. `/memory` writes only the
 * log.
 */
import { randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";

const { DATA = "data", PORT } = process.env;
const responses = new Map<string, string>();

mkdirSync(join(DATA, "orders"), { recursive: true });

function store(order: string, id: string): void {
  const temporary = join(DATA, `${randomUUID()}.tmp`);
  writeFileSync(temporary, order);
  renameSync(temporary, join(DATA, "orders", `${id}.json`));
  appendFileSync(join(DATA, "ledger.ndjson"), `${order}\n`);
}

createServer(async (request, response) => {
  const { method, url, headers } = request;
  const body = await text(request);
  if (method !== "POST") return response.end("{}");
  const [key, id] = [String(headers["idempotency-key"]), randomUUID()];
  const order = JSON.stringify({ id, ...JSON.parse(body) });
  if (url === "/again" || (url === "/orders" && !responses.has(key))) store(order, id);
  responses.set(key, responses.get(key) ?? order);
  response.writeHead(201, { "content-type": "application/json" }).end(responses.get(key));
  return appendFileSync(join(DATA, "app.log"), `${new Date().toISOString()} ${method} ${url} 201\n`);
}).listen(Number(PORT), "127.0.0.1");
