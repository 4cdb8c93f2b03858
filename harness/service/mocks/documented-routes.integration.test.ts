import { join } from "node:path";
import { expect, test } from "vitest";
import { openMocks } from "../../dev/testing/mocks.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { peerDocument } from "../../init/project/peer-documents.ts";
import { ProjectFiles } from "../source/project-files.ts";

const DOCUMENT = `
openapi: 3.0.3
servers: [{ url: "https://stock.example/v1" }]
paths:
  /holds:
    post:
      parameters: [{ name: Idempotency-Key, in: header }]
      responses: { "201": { content: { application/json: { schema: { $ref: "#/components/schemas/Hold" } } } } }
  /holds/{hold-id}:
    get: { responses: { "200": { content: { application/json: { example: { id: 1, state: held } } } } } }
    delete: { responses: { "204": {} } }
components:
  schemas:
    Hold:
      properties:
        id: { type: string, format: uuid, readOnly: true }
        quantity: { type: integer }
        state: { enum: [held, released] }`;

async function stock(document: string, more: object = {}) {
  const openapi = join(await temporaryFiles({ "stock.yaml": document }), "stock.yaml");
  const mocks = await openMocks({ stock: { openapi, ...more } });
  const call = async (method: string, path: string, key = "") => {
    const body = method === "POST" ? '{"quantity":3}' : null;
    const response = await fetch(new URL(path, mocks.urlOf("stock")), {
      method,
      body,
      headers: { "idempotency-key": key },
    });
    return { status: response.status, ...JSON.parse((await response.text()) || "{}") };
  };
  return { ...mocks, call };
}

test("a dependency responds from its document, with a new id for each effect, and honours the key that it declares", async () => {
  await using peer = await stock(DOCUMENT);
  const first = await peer.call("POST", "/v1/holds", "a");
  expect(first).toEqual({ status: 201, id: expect.stringMatching(/^[\da-f-]{36}$/), quantity: 3, state: "held" });
  expect(await peer.call("POST", "/v1/holds", "a")).toEqual(first);
  expect((await peer.call("POST", "/holds", "b")).id).not.toBe(first.id);
  expect(await peer.call("GET", "/v1/holds/7")).toEqual({ status: 200, id: 7, state: "held" });
  expect(await peer.call("DELETE", "/v1/holds/7")).toEqual({ status: 204 });
  await peer.call("POST", "/v1/holds/7");
  expect(peer.results()).toEqual(["executed", "replayed", "executed", "read", "executed", "undeclared"]);
});

test.each([
  [{}, true],
  [{ keyConfirmed: true }, undefined],
  [{ key: { header: "idempotency-key" } }, undefined],
])("with %j, the key of a document counts as a guess: %s", async (settings, isGuess) => {
  await using peer = await stock(DOCUMENT, settings);
  for (const _ of [1, 2]) await peer.call("POST", "/v1/holds", "a");
  expect(peer.dependencies.log.calls.map(({ isDroppedOnGuess }) => isDroppedOnGuess)).toEqual([undefined, isGuess]);
});

test("a key that one POST route does not declare stops no repeat, and `respond` wins", async () => {
  const document = DOCUMENT.replace("paths:", "paths:\n  /moves: { post: {} }");
  await using peer = await stock(document, { respond: { "GET /holds/*": { status: 404, body: {} } } });
  for (const _ of [1, 2]) await peer.call("POST", "/moves", "a");
  expect(peer.results()).toEqual(["executed", "executed"]);
  expect(await peer.call("GET", "/holds/7")).toEqual({ status: 404 });
});

test("init finds the document of a peer by its name, and does not take the service's own", async () => {
  const directory = await temporaryFiles({
    "shop/server.js": 'app.post("/holds", make)',
    "shop/holds.yaml": DOCUMENT,
    "stock-service/docs/openapi.yaml": DOCUMENT,
  });
  const files = new ProjectFiles(join(directory, "shop"));
  expect(["stock", "holds", "mail"].map((name) => peerDocument(files, name))).toEqual([
    "../stock-service/docs/openapi.yaml",
    undefined,
    undefined,
  ]);
});
