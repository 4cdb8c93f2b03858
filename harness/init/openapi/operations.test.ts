import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { shopServer } from "../../dev/testing/shop-server.ts";
import { readDocument } from "../../service/openapi/document.ts";
import { operationsFrom } from "../operations/from-steps.ts";
import { unsentSteps } from "../operations/unsent-steps.ts";
import { documentPlan } from "./document.ts";
import { isDestructive } from "./meaning.ts";
import { lineOf, writesOf } from "./operations.ts";
import { credentialsOf } from "./security.ts";

const text = { type: "string" };
const map = (properties: object) => ({ type: "object", properties });
const json = (schema: object, example?: object) => ({
  requestBody: { content: { "application/json": { schema, example } } },
});
const header = (name: string) => ({ parameters: [{ name, in: "header", required: true }] });

async function read(entry: object, others: object = {}) {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-openapi-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, content] of Object.entries({ "api.json": { openapi: "3.1.0", ...entry }, ...others })) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), JSON.stringify(content));
  }
  const document = await readDocument(join(folder, "api.json"));
  const writes = writesOf(document.root);
  const plan = documentPlan(document, { requests: [], body: null, headers: {}, key: null, urls: undefined });
  return { ...document, writes, plan, variants: plan.requests[0]?.variants ?? [] };
}

test.each([
  [header("X-Idempotency-Key"), { header: "X-Idempotency-Key" }],
  [header("PayPal-Request-Id"), { header: "PayPal-Request-Id" }],
  [
    json({ allOf: [{ oneOf: [map({ a: { items: map({ b: map({ IdempotencyKey: text }) }) } })] }] }),
    { body: "/a/0/b/IdempotencyKey" },
  ],
  [json(map({ token: { ...text, description: "Used for idempotency." } })), { body: "/token" }],
  [{ description: "Send an `Idempotency-Key`." }, { header: "Idempotency-Key" }],
  [json(map({ idempotency_key: { ...text, readOnly: true } })), null],
  [{ ...header("X-Request-ID"), responses: { 409: { description: "Idempotency-Key in use" } } }, null],
])("the key of %j is at %j", async (post, key) => {
  expect((await read({ paths: { "/a": { post } } })).writes[0]?.key).toEqual(key);
});

test("payments come first, PUT comes last, reads never, and a server gives only its path", async () => {
  const servers = [{ url: "https://{host}/{version}/", variables: { version: { default: "v2" } } }];
  const { writes } = await read({
    servers,
    paths: { "/tags": { get: {}, put: {}, post: {} }, "/payments": { post: {} } },
  });
  expect(writes.map(lineOf)).toEqual(["POST /v2/payments", "POST /v2/tags", "PUT /v2/tags"]);
});

test("files may have equal names and refer to each other, and a URL is never fetched", async () => {
  await using server = await shopServer();
  const item = { post: json({ $ref: "./body.json" }) };
  const { writes, variants, unread } = await read(
    {
      paths: {
        "/a": { $ref: "a/item.json" },
        "/b": { $ref: "b/item.json" },
        "/c": { $ref: `${server.url}/c` },
        "/d": { $ref: "#/gone" },
      },
    },
    {
      "a/item.json": item,
      "b/item.json": item,
      "a/body.json": map({ idempotency_key: text, other: { $ref: "../b/body.json" } }),
      "b/body.json": map({ idempotencyKey: text, other: { $ref: "../a/body.json" } }),
    },
  );
  expect(writes.map(({ key }) => key)).toEqual([{ body: "/idempotency_key" }, { body: "/idempotencyKey" }]);
  expect(variants[0]?.body).toContain('{"other":');
  expect(unread).toEqual([`${server.url}/c (a URL is never fetched)`, "#/gone (it points to nothing)"]);
  expect(server.received).toEqual([]);
});

test("an example comes first, gets a new key, and cannot read the environment", async () => {
  const schema = map({ amount: { type: "integer" }, all: { additionalProperties: map({ idempotency_key: text }) } });
  const { variants } = await read({
    paths: { "/a": { post: json(schema, { note: "${env:HOME}", all: { x: { idempotency_key: "k" } } }) } },
  });
  expect(variants[0]?.body).toBe('{"note":"$${env:HOME}","all":{"x":{"idempotency_key":"${key}"}}}');
  expect(variants[1]?.body).toContain('"amount":100');
});

test("a made value fits the pattern of its field", async () => {
  const schema = map({
    currency: { ...text, pattern: "^[A-Z]{3}$" },
    zip: { ...text, pattern: "^[0-9]{5}$" },
    odd: { ...text, pattern: "(?P<" },
  });
  const { variants } = await read({ paths: { "/a": { post: json(schema) } } });
  expect(variants[0]?.body).toBe('{"currency":"USD","zip":"12345","odd":"string"}');
});

test("a new account gets its optional balance, and the sides of a transfer differ", async () => {
  const number = { type: "integer" };
  const schema = { ...map({ owner: text, balance: { ...number, default: 0 }, note: text }), required: ["owner"] };
  const { plan } = await read({
    paths: { "/a": { post: json(schema) }, "/b": { post: json(map({ from_id: number, to_id: text })) } },
  });
  expect(plan.requests.map(({ variants }) => JSON.parse(variants[0].body))).toEqual([
    { owner: "${operation}", balance: 100_000 },
    { from_id: 1, to_id: "2" },
  ]);
});

test("required parameters get their examples", async () => {
  const parameters = ["path", "query", "header"].map((place) => ({
    name: "id",
    in: place,
    required: true,
    schema: { example: "a b" },
  }));
  const { plan, variants } = await read({ paths: { "/a/{id}": { parameters, post: header("Idempotency-Key") } } });
  expect(plan.requests[0]?.examples).toEqual({ id: "a%20b" });
  expect(variants).toEqual([
    { method: "POST", path: "/a/{id}?id=a+b", headers: { id: "a b", "idempotency-key": "${key}" }, body: "" },
  ]);
});

test.each([
  [{ type: "http", scheme: "basic" }, { headers: { authorization: "Basic ${env:IDEMPROOF_AUTH_BASIC}" } }],
  [{ type: "apiKey", in: "header", name: "X-Key" }, { headers: { "x-key": "${env:IDEMPROOF_AUTH_X_KEY}" } }],
  [
    { type: "oauth2", flows: { clientCredentials: { tokenUrl: "https://id.example/token" } } },
    { login: { request: { path: "/token" } } },
  ],
])("the scheme %j becomes a caller", async (scheme, caller) => {
  const { root, writes } = await read({
    security: [{ scheme: [] }],
    components: { securitySchemes: { scheme } },
    paths: { "/a": { post: {} } },
  });
  expect(writes.map((write) => credentialsOf(root, write).caller)).toMatchObject([caller]);
});

test("Swagger 2 is read too, and another file is refused with a reason", async () => {
  const post = { parameters: [{ name: "body", in: "body", schema: { $ref: "#/definitions/A" } }] };
  const { writes } = await read({
    openapi: undefined,
    swagger: "2.0",
    paths: { "/a": { post } },
    definitions: { A: map({ idempotency_key: text }) },
  });
  expect(writes[0]?.key).toEqual({ body: "/idempotency_key" });
  await expect(read({ openapi: undefined })).rejects.toThrow("expected an OpenAPI document");
});

test("a filter is no key, and a search or a purge is named but not sent", async () => {
  const filter = map({ idempotency_key: map({ any_: { type: "array" } }) });
  const { writes, plan } = await read({
    paths: {
      "/runs/bulk_delete": { post: json(map({ runs: filter })) },
      "/runs/filter": { post: json(map({ idempotency_key: text })) },
      "/runs/retag": { post: json(map({ where: map({ idempotency_key: text }) })) },
      "/runs": { post: json(map({ idempotency_key: { anyOf: [text, { type: "null" }] } })) },
    },
  });
  expect(writes.filter(({ key }) => key !== null).map(lineOf)).toEqual(["POST /runs/filter", "POST /runs"]);
  expect(plan.requests.map(({ line }) => line)).toEqual(["POST /runs/retag", "POST /runs"]);
  expect(plan.leftOut.map(({ line }) => line)).toEqual(["POST /runs/filter", "POST /runs/bulk_delete"]);
  expect(writes.filter(isDestructive).map(lineOf)).toEqual(["POST /runs/bulk_delete"]);
});

test("setup makes what a path names, and before that what its own request names", async () => {
  const responses = { 201: { content: { "application/json": { schema: map({ data: map({ id: text }) }) } } } };
  const { plan } = await read({
    paths: {
      "/customers": { post: json(map({ email: text })) },
      "/payments": { post: { ...json(map({ customer_id: { type: "integer" } })), responses } },
      "/payments/{id}/capture": { post: header("Idempotency-Key") },
    },
  });
  const { described, leftOut } = operationsFrom(unsentSteps(plan).steps, null);
  expect(described.map(({ written }) => written)).toMatchObject([
    {
      setup: {
        customer_id: { request: { body: { email: "${operation}@example.com" } }, value: "/id" },
        payment_id: { request: { body: { customer_id: "${customer_id}" } }, value: "/data/id" },
      },
      request: { path: "/payments/${payment_id}/capture" },
    },
  ]);
  expect(leftOut.map(({ line }) => line)).toEqual(["POST /customers", "POST /payments"]);
});
