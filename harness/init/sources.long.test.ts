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
  const ran = await idemproof(["init", "--output", output, ...args]);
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

test.concurrent("a document gives all its operations and what they need first, within the announced requests", async () => {
  await using named = await shopServer();
  await using shop = await shopServer();
  const document = await documentAt(named.url);
  expect(Object.keys((await init(document)).file.operations)).toEqual(["payments", "transfers"]);
  const { file, stdout, stderr } = await init(document, "--url", shop.url, "--yes");
  expect(file.operations.transfers).toMatchObject({
    request: { path: "/v1/accounts/${account_id}/transfers" },
    outcome: { "/speed": "fast" },
  });
  expect(stdout).toMatch(/need no key.*PUT \/v1\/accounts/);
  expect(stdout).toMatch(/1\. `effects`.*\n.*2\. .*\n.*3\. .*\n$/);
  expect(shop.received.length).toBeLessThanOrEqual(Number(/at most (\d+)/.exec(stderr)?.[1]));
  expect(named.received).toEqual([]);
});

test.concurrent("a curl command may send a form with the key in it, and detect agrees with the file", async () => {
  await using shop = await shopServer();
  const { file, text, output } = await init(
    "--yes",
    `curl ${shop.url}/orders -H 'authorization: Bearer s3cret' \\\n -d amount=5 -d 'note=a&trace=b' -d idempotency_key=k`,
  );
  expect(file.operations.orders.request.form).toEqual({ amount: "5", note: "${operation}", trace: "b" });
  expect(file.operations.orders.outcome).toEqual({ "/amount": "6" });
  expect(file.contract.key).toMatchObject({ placement: { body: "/idempotency_key" }, missing: "executes" });
  expect(text).not.toContain("s3cret");
  expect((await idemproof(["detect", output], { env: { IDEMPROOF_AUTH_TOKEN: "s3cret" } })).stdout).toMatch(
    /^0 of \d+ promises differ/m,
  );
});

test.concurrent("an answer 202 is followed to the end of its job", async () => {
  await using shop = await shopServer({ finishesLater: true });
  const { file } = await init(`${shop.url}/orders`, "--body", '{"amount":5}', "--yes");
  expect(file.operations.orders.pending).toMatchObject({
    follow: "header:location",
    final: { pointer: "/state", values: ["settled", "failed"] },
  });
});

test.concurrent("a PUT that ignores keys needs none, and gets only a draft", async () => {
  await using shop = await shopServer({ ignoresKeys: true, execute: async ({ fields }) => fields });
  const ran = await init("--url", shop.url, "--request", "PUT /limit", "--body", '{"amount":5}', "--yes");
  expect(ran).toMatchObject({
    code: 2,
    text: expect.stringMatching(/^# Draft/),
    stdout: expect.stringContaining("PUT /limit needs no key"),
  });
});

test.concurrent("without a terminal nothing is sent before --yes allows it", async () => {
  await using shop = await shopServer();
  const ran = await init("--url", shop.url, "--request", "POST /orders");
  expect(ran).toMatchObject({ code: 2, text: "", stderr: expect.stringMatching(/at most \d+ requests.*add --yes/) });
  expect(shop.received).toEqual([]);
});
