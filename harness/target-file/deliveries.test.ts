import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { parseTarget, readTarget } from "./target-file.ts";

const hook = { webhook: "POST /hooks", id: "/id", body: { id: "${message}", reference: "${operation}" } };
const read = (file: object) =>
  parseTarget(
    { name: "hooks", urls: ["http://127.0.0.1:1"], ...file },
    ".",
    (mistakes) => new Failure("usage", mistakes.map(({ message }) => message).join("\n")),
  );

test("a webhook is an operation whose key is the id of the message", () => {
  const { file, contract } = read({ deliveries: { paid: hook } });
  expect(file.operations["paid"]?.request).toEqual({ method: "POST", path: "/hooks", body: hook.body });
  expect(contract).toMatchObject({ fingerprint: "none", key: { placement: { body: "/id" } } });
});

test("a file can hold a receiver to more than the usual contract", () => {
  const { contract } = read({ deliveries: { paid: hook }, contract: { retentionMs: 5_000 } });
  expect(contract).toMatchObject({ retentionMs: 5_000 });
});

test("beside operations, deliveries are a part of their own with their own contract", async () => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-parts-"));
  const operation = { request: { method: "POST", path: "/orders" }, success: [201] };
  const both = {
    name: "shop",
    urls: ["http://127.0.0.1:1"],
    callers: { alice: { headers: { authorization: "Bearer alice" } } },
    operations: { order: operation },
    deliveries: { paid: hook },
    contract: "stripe-v1",
  };
  await writeFile(join(folder, "target.yaml"), JSON.stringify(both));
  const [operations, deliveries] = await Promise.all([readTarget(folder), readTarget(`${folder}#deliveries`)]);
  await rm(folder, { recursive: true });
  expect(operations).toMatchObject({ alsoHas: "deliveries", file: { name: "shop" }, contract: { id: "stripe-v1" } });
  expect(Object.keys(operations.file.operations)).toEqual(["order"]);
  expect(deliveries.alsoHas).toBe(undefined);
  expect(Object.keys(deliveries.file.operations)).toEqual(["paid"]);
  expect(deliveries).toMatchObject({
    file: { name: "shop-deliveries", callers: { anyone: { headers: {} } } },
    contract: { fingerprint: "none" },
  });
});

test("ids at two places need two files", () => {
  expect(() => read({ deliveries: { paid: hook, other: { ...hook, id: "/event/id" } } })).toThrow(
    "found ids at /id and /event/id",
  );
});

test("a message of a queue has its id in a property, and needs the broker of the lab", () => {
  const start = { command: "./consumer", env: { PORT: "${port}", AMQP: "${amqp}" }, ready: "GET /health" };
  const placed = { queue: "orders", body: { reference: "${operation}" } };
  const { contract } = read({ urls: undefined, start, deliveries: { placed } });
  expect(contract.key.placement).toEqual({ header: "message-id" });
  const without = { ...start, env: { PORT: "${port}" } };
  expect(() => read({ urls: undefined, start: without, deliveries: { placed } })).toThrow("no ${amqp} in start.env");
});

test("a service that only takes messages needs neither a port nor a ready path, and any other target does", () => {
  const start = { command: "./consumer", env: { AMQP: "${amqp}" } };
  const placed = { queue: "orders", body: { reference: "${operation}" } };
  expect(read({ urls: undefined, start, deliveries: { placed } }).file.start?.ready).toBe(undefined);
  expect(() => read({ urls: undefined, start, deliveries: { paid: hook } })).toThrow("found no `ready`");
});

test("a delivery comes by one way", () => {
  expect(() => read({ deliveries: { paid: { ...hook, queue: "orders" } } })).toThrow(
    "found both `webhook` and `queue`",
  );
  expect(() => read({ deliveries: { paid: { body: hook.body } } })).toThrow("found neither `webhook` nor `queue`");
});

test("a file without any operation says so", () => {
  expect(() => read({})).toThrow("operations: found nothing");
});

test("an id in a header is the key, and all deliveries must agree on the header", () => {
  const inHeader = { ...hook, id: { header: "X-Event-Id" } };
  const { contract } = read({ deliveries: { paid: inHeader, other: { ...hook, id: { header: "x-event-id" } } } });
  expect(contract.key.placement).toEqual({ header: "X-Event-Id" });
  expect(() => read({ deliveries: { paid: inHeader, other: hook } })).toThrow("ids at the header x-event-id and /id");
  expect(() => read({ deliveries: { paid: { ...hook, id: "x-event-id" } } })).toThrow("{ header: x-event-id }");
});

test.each([
  [{}, "sign.header: found nothing, expected the header of the signature"],
  [{ scheme: "shopfy" }, /sign.scheme: found "shopfy".*mean.*shopify/],
  [{ header: "x-sig", value: "sha256=" }, 'sign.value: found "sha256=", expected ${digest} in it'],
  [{ header: "x-sig", text: "${timestmp}.${body}" }, /sign.text: found \$\{timestmp\}.*mean.*timestamp/],
  [{ header: "x-sig", text: "${timestamp}.${body}" }, "sign.text: found ${timestamp}, which no header sends"],
  [{ header: "x-sig", text: "timestamp.body" }, 'sign.text: found "timestamp.body", expected a name such as ${body}'],
  [{ header: "x-sig", headers: { "x-copy": "${body}" } }, "sign.headers.x-copy: found ${body}, expected one of"],
  [{ header: "x-sig", secretEncoding: "hex" }, "found a secret that is not hex"],
  [{ header: "x-sig", algorithm: "md5" }, /sign.algorithm: found "md5".*sha256/],
])("a signature with %j is refused with the fix", (keys, message) => {
  const sign = { scheme: "hmac", secret: "a secret", ...keys };
  expect(() => read({ deliveries: { paid: { ...hook, sign } } })).toThrow(message);
});
