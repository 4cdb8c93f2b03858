import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { shopServer } from "../../dev/testing/shop-server.ts";
import { USUAL_PLACE } from "../../http/samples/key-place.ts";
import { readDocument } from "../../service/openapi/document.ts";
import { candidateOf } from "./candidate.ts";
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
  return {
    ...document,
    writes,
    candidates: writes.map((write) => candidateOf(write, write.key ?? USUAL_PLACE, writes)),
  };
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
  const { candidates, unread } = await read(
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
  expect(candidates.map(({ key }) => key)).toEqual([{ body: "/idempotency_key" }, { body: "/idempotencyKey" }]);
  expect(candidates[0]?.samples[0].body).toContain('{"other":');
  expect(unread).toEqual([`${server.url}/c (a URL is never fetched)`, "#/gone (it points to nothing)"]);
  expect(server.received).toEqual([]);
});

test("an example comes first, loses its key, and cannot read the environment", async () => {
  const schema = map({ amount: { type: "integer" }, all: { additionalProperties: map({ idempotency_key: text }) } });
  const { candidates } = await read({
    paths: { "/a": { post: json(schema, { note: "${env:HOME}", all: { x: { idempotency_key: "k" } } }) } },
  });
  expect(candidates[0]?.key).toEqual({ body: "/all/x/idempotency_key" });
  expect(candidates[0]?.samples[0].body).toBe('{"note":"$${env:HOME}","all":{"x":{}}}');
  expect(candidates[0]?.samples[1]?.body).toContain('"amount":1');
});

test("a made value fits the pattern of its field", async () => {
  const schema = map({
    currency: { ...text, pattern: "^[A-Z]{3}$" },
    zip: { ...text, pattern: "^[0-9]{5}$" },
    odd: { ...text, pattern: "(?P<" },
  });
  const { candidates } = await read({ paths: { "/a": { post: json(schema) } } });
  expect(candidates[0]?.samples[0].body).toBe('{"currency":"USD","zip":"12345","odd":"string"}');
});

test("required parameters get their examples", async () => {
  const parameters = ["path", "query", "header"].map((place) => ({
    name: "id",
    in: place,
    required: true,
    schema: { example: "a b" },
  }));
  const { candidates } = await read({ paths: { "/a/{id}": { parameters, post: header("Idempotency-Key") } } });
  expect(candidates[0]?.samples).toEqual([
    { method: "POST", path: "/a/a%20b?id=a+b", headers: { id: "a b" }, body: "" },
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

test("a filter is no key, and a search is no write", async () => {
  const filter = map({ idempotency_key: map({ any_: { type: "array" } }) });
  const { writes } = await read({
    paths: {
      "/runs/bulk_delete": { post: json(map({ runs: filter })) },
      "/runs/filter": { post: json(map({ idempotency_key: text })) },
      "/runs/retag": { post: json(map({ where: map({ idempotency_key: text }) })) },
      "/runs": { post: json(map({ idempotency_key: { anyOf: [text, { type: "null" }] } })) },
    },
  });
  expect(writes.filter(({ key }) => key !== null).map(lineOf)).toEqual(["POST /runs"]);
  expect(writes.filter(isDestructive).map(lineOf)).toEqual(["POST /runs/bulk_delete"]);
});

test("setup makes what a path names, and before that what its own request names", async () => {
  const responses = { 201: { content: { "application/json": { schema: map({ data: map({ id: text }) }) } } } };
  const { candidates } = await read({
    paths: {
      "/customers": { post: json(map({ email: text })) },
      "/payments": { post: { ...json(map({ customer_id: { type: "integer" } })), responses } },
      "/payments/{id}/capture": { post: {} },
      "/books/{name}": { put: { summary: "Create a book" } },
      "/books/{book}/entries/{idempotency_key}": { put: {} },
    },
  });
  const at = (line: string) => candidates.find((one) => one.line.endsWith(line));
  expect(at("capture")?.samples[0]).toMatchObject({
    path: "/payments/${payment_id}/capture",
    ownSetup: {
      customer_id: { request: { body: { email: "${key}@example.com" } }, value: "/id" },
      payment_id: { request: { body: { customer_id: "${customer_id}" } }, value: "/data/id" },
    },
  });
  expect(Object.keys(at("/payments")?.samples[0].setup ?? {})).toEqual(["customer_id"]);
  expect(at("{idempotency_key}")).toMatchObject({ key: { path: "${key}" } });
  expect(at("{idempotency_key}")?.samples[0]).toMatchObject({
    path: "/books/${operation}/entries/${key}",
    ownSetup: { new_name: { request: { method: "PUT", path: "/books/${operation}" } } },
  });
});
