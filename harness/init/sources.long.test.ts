import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { shopServer } from "../dev/testing/shop-server.ts";
import { readTarget } from "../target-file/target-file.ts";

vi.setConfig({ testTimeout: 120_000 });
let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-init-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

async function init(...args: readonly string[]) {
  const output = join(directory, `${randomUUID()}.yaml`);
  const ran = await idemproof(["init", "--output", output, ...args], { directory });
  const text = await readFile(output, "utf8").catch(() => "");
  if (text !== "" && !text.includes("${env:")) await readTarget(output);
  return { ...ran, output, text, file: parse(text) };
}

async function documentAt(url: string): Promise<string> {
  const schema = {
    properties: { amount: { type: "integer" }, memo: { type: "string" }, speed: { enum: ["slow", "fast"] } },
  };
  const post = {
    parameters: [{ name: "Idempotency-Key", in: "header" }],
    requestBody: { content: { "application/json": { schema } } },
  };
  const paths = {
    "/accounts": { post: {} },
    "/accounts/{id}": { put: {} },
    "/accounts/{id}/transfers": { post },
    "/payments": { post },
  };
  const path = join(directory, `${randomUUID()}.json`);
  await writeFile(path, JSON.stringify({ openapi: "3.0.3", servers: [{ url: `${url}/v1` }], paths }));
  return path;
}

test.concurrent("a document gives all its operations and what they need first, and each is sent once", async () => {
  await using named = await shopServer();
  await using shop = await shopServer();
  const document = await documentAt(named.url);
  expect(Object.keys((await init(document)).file.operations)).toEqual(["payments", "transfers"]);
  const { file, stdout, stderr } = await init(document, "--url", shop.url, "--yes");
  expect(file.operations.transfers).toMatchObject({
    request: { path: "/v1/accounts/${account_id}/transfers" },
    outcome: ["/amount"],
  });
  expect(stdout).toMatch(/left out PUT \/v1\/accounts.*no idempotency key/);
  expect(stderr).toContain("init sends 2 requests");
  expect(shop.received).toEqual(["POST /v1/payments", "POST /v1/accounts", "POST /v1/accounts/2/transfers"]);
  expect(named.received).toEqual([]);
});

test.concurrent("a curl command may send a form with the key in it", async () => {
  await using shop = await shopServer();
  const { file, text } = await init(
    "--yes",
    `curl ${shop.url}/orders -H 'authorization: Bearer s3cret' \\\n -d amount=5 -d 'note=a&trace=b' -d idempotency_key=k`,
  );
  expect(file.operations.orders.request.form).toEqual({ amount: "5", note: "a", trace: "b" });
  expect(file.contract.key).toEqual({ placement: { body: "/idempotency_key" } });
  expect(file.callers.caller.headers).toEqual({ authorization: "Bearer ${env:IDEMPROOF_AUTH_TOKEN}" });
  expect(text).not.toContain("s3cret");
  expect(shop.received).toEqual(["POST /orders"]);
});

test.concurrent("the URL of a request is enough, and --key-header names its key", async () => {
  await using shop = await shopServer();
  const { file } = await init(`${shop.url}/orders`, "--body", '{"amount":5}', "--key-header", "Once", "--yes");
  expect(file.operations.orders.request).toEqual({ method: "POST", path: "/orders", body: { amount: 5 } });
  expect(file.contract.key).toEqual({ placement: { header: "once" } });
});

test.concurrent("a webhook's payload for a running service becomes a delivery", async () => {
  await using shop = await shopServer();
  const path = join(directory, `${randomUUID()}.json`);
  await writeFile(path, '{"id":"evt_1","type":"order.paid"}');
  const { file, stderr } = await init(path, `${shop.url}/hooks`, "--yes");
  expect(file?.deliveries, stderr).toEqual({
    "order-paid": { webhook: "POST /hooks", id: "/id", body: { id: "${message}", type: "order.paid" } },
  });
  expect(shop.received).toEqual(["POST /hooks"]);
});

test.concurrent("without a terminal nothing is sent before --yes allows it", async () => {
  await using shop = await shopServer();
  const ran = await init("--url", shop.url, "--request", "POST /orders");
  expect(ran).toMatchObject({ code: 2, text: "", stderr: expect.stringMatching(/sends 1 request.*add --yes/) });
  expect(shop.received).toEqual([]);
});
