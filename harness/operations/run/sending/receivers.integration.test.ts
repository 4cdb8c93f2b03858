import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-receivers-"));
afterAll(() => rmSync(directory, { recursive: true }));

const SECRET = "c2VjcmV0LW9mLXRoZS1zZW5kZXI=";

interface Receiver {
  readonly secretAs?: "utf8" | "base64";
  readonly isShared?: boolean;
  /** The status for an event of the other endpoint. */
  readonly otherStatus?: number;
  readonly encoding?: string;
}

/** Runs against two endpoints that each handle one type of events. All responses are compressed. */
async function runAgainst({ secretAs = "utf8", isShared = false, otherStatus = 200, encoding = "gzip" }: Receiver) {
  const inbox = new Set<string>();
  const ledger: object[] = [];
  await using server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    const respond = (status: number, body = {}) =>
      response.writeHead(status, { "content-encoding": encoding }).end(gzipSync(JSON.stringify(body)));
    if (method === "GET") return respond(200, ledger);
    const body = await text(request);
    const hmac = createHmac("sha256", Buffer.from(SECRET, secretAs));
    hmac.update(`${headers["webhook-id"]}.${headers["webhook-timestamp"]}.${body}`);
    if (headers["webhook-signature"] !== `v1,${hmac.digest("base64")}`) return respond(401);
    const { id, reference } = JSON.parse(body);
    const entry = isShared ? id : `${url} ${id}`;
    if (inbox.has(entry)) return respond(200);
    inbox.add(entry);
    if (url !== `/${headers["x-event"]}`) return respond(otherStatus);
    ledger.push({ reference });
    return respond(200);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const file = {
    name: "receiver",
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    deliveries: { paid: deliveryOf("paid"), refunded: deliveryOf("refunded") },
    effects: { http: "GET /ledger", columns: { operation: "/reference" } },
  };
  writeFileSync(join(directory, "target.yaml"), JSON.stringify(file));
  return await idemproof(["run", "target.yaml", "--quick", "--only", "same-key-other-route"], { directory });
}

function deliveryOf(type: string): object {
  return {
    webhook: `POST /${type}`,
    id: "/id",
    headers: { "X-Event": type },
    body: { id: "${message}", reference: "${operation}" },
    sign: { scheme: "standard-webhooks", secret: SECRET },
  };
}

test.each<[string, Receiver, number, string]>([
  ["an inbox for each endpoint passes, with a secret that is read as base64", { secretAs: "base64" }, 0, "0 lost"],
  ["a shared inbox loses events, with a secret that is read as text", { isShared: true }, 1, "2 lost"],
  ["endpoints that refuse each other's events may share an inbox", { isShared: true, otherStatus: 500 }, 0, "0 lost"],
  ["an unknown compression is refused with the fix", { encoding: "lz4" }, 2, "set `accept-encoding: gzip`"],
])("%s", async (_, receiver, expected, words) => {
  const { code, stdout, stderr } = await runAgainst(receiver);
  expect(stdout + stderr).toContain(words);
  expect(code, stdout).toBe(expected);
});
