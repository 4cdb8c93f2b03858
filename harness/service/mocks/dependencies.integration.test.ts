import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import Stripe from "stripe";
import { expect, test } from "vitest";
import { readClient } from "../../clients/client-file.ts";
import { PROJECT } from "../../dev/testing/command.ts";
import { openMocks } from "../../dev/testing/mocks.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { ownEnvironment, Reaper } from "../process/reaper.ts";
import { listen } from "../processor/addresses.ts";
import { mockApi } from "../processor/mock-api.ts";
import { PRESETS } from "./presets/list.ts";
import { withProxy } from "./proxy-settings.ts";

const CARD = { amount: 500, currency: "usd", payment_method: "pm_card_visa" };

function sdkAt({ hostname: host, port }: URL): Stripe {
  return new Stripe("sk_test_local", { host, port, protocol: "http", telemetry: false, maxNetworkRetries: 0 });
}

async function payAndRefund(stripe: Stripe): Promise<void> {
  const customer = await stripe.customers.create({ email: "a@example.com" });
  const fields = { ...CARD, customer: customer.id, capture_method: "manual", metadata: { order: "7" } } as const;
  const intent = await stripe.paymentIntents.create(fields, { idempotencyKey: "k" });
  expect(intent).toMatchObject({
    id: expect.stringMatching(/^pi_/),
    amount: 500,
    metadata: { order: "7" },
    status: "requires_confirmation",
  });
  expect((await stripe.paymentIntents.create(fields, { idempotencyKey: "k" })).id).toBe(intent.id);
  await expect(stripe.paymentIntents.create(CARD, { idempotencyKey: "k" })).rejects.toMatchObject({ statusCode: 400 });
  expect((await stripe.paymentIntents.confirm(intent.id)).status).toBe("requires_capture");
  expect((await stripe.paymentIntents.capture(intent.id, { amount_to_capture: 400 })).amount_received).toBe(400);
  await expect(stripe.paymentIntents.capture(intent.id)).rejects.toMatchObject({
    code: "payment_intent_unexpected_state",
  });
  expect(await stripe.refunds.create({ payment_intent: intent.id, amount: 300 })).toMatchObject({
    id: expect.stringMatching(/^re_/),
    amount: 300,
  });
  await expect(stripe.refunds.create({ payment_intent: intent.id, amount: 300 })).rejects.toMatchObject({
    statusCode: 400,
  });
  const { latest_charge } = await stripe.paymentIntents.retrieve(intent.id, { expand: ["latest_charge"] });
  expect(latest_charge).toMatchObject({ amount_refunded: 300 });
  expect((await stripe.paymentIntents.search({ query: "metadata['order']:'7'" })).data).toHaveLength(1);
  expect((await stripe.refunds.list({ payment_intent: "pi_other" })).data).toEqual([]);
  await expect(stripe.charges.create({ ...CARD, source: "tok_chargeDeclined" })).rejects.toMatchObject({
    type: "StripeCardError",
  });
}

test("Stripe's SDK takes a payment through its life at the preset", async () => {
  await using mocks = await openMocks({ stripe: { preset: "stripe", searchLagMs: 0 } });
  await payAndRefund(sdkAt(mocks.urlOf("stripe")));
  expect(mocks.results().slice(1, 4)).toEqual(["executed", "replayed", "mismatch"]);
});

test("it does the same at `serve`", async () => {
  await using reaper = new Reaper();
  const client = await readClient(undefined, { contract: "stripe-v1" });
  using mock = await listen(mockApi(client, { mishaps: [], workMs: 0, preset: PRESETS.stripe }), client.file, reaper);
  await payAndRefund(sdkAt(new URL(mock.names["url"] ?? "")));
});

test("an SDK that ignores HTTPS_PROXY reaches its mock, and an undeclared host is refused", async () => {
  await using mocks = await openMocks({ stripe: { preset: "stripe", host: "api.stripe.invalid" } });
  const program = `
    require("dns").lookup = (host) => { throw new Error("looked up " + host); };
    const sdk = (host) => require("stripe")("sk_test_local", { host, telemetry: false, maxNetworkRetries: 0 });
    sdk("api.stripe.invalid").customers.create({}).then(({ id }) => console.log(id))
      .then(() => sdk("other.invalid").customers.create({})).catch(({ type }) => console.log(type));`;
  const env = withProxy(ownEnvironment(), {}, mocks.dependencies.namesOf(1));
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=commonjs", "-e", program], {
    env,
    cwd: PROJECT,
  });
  expect(stdout).toMatch(/^cus_\w+\nStripeConnectionError\n$/);
  expect(mocks.dependencies.log.calls).toMatchObject([{ route: "POST /v1/customers", replica: 1 }]);
  expect([...mocks.dependencies.log.refusedHosts]).toEqual(["other.invalid"]);
});

test("a client of Node.js reaches a declared host at any port", async () => {
  await using mocks = await openMocks({ stripe: { preset: "stripe", host: "api.stripe.invalid" } });
  const program = `
    require("dns").lookup = (host) => { throw new Error("looked up " + host); };
    (async () => {
      for (const origin of ["http://api.stripe.invalid", "https://api.stripe.invalid:8443"])
        console.log((await fetch(origin + "/v1/customers", { method: "POST" })).status);
    })();`;
  const env = withProxy(ownEnvironment(), {}, mocks.dependencies.namesOf(0));
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=commonjs", "-e", program], { env });
  expect(stdout).toMatch(/200\S*\n\S*200/);
  expect(mocks.results()).toEqual(["executed", "executed"]);
});

test("with `starttls`, a process of the service trusts the mail server, and gets no proxy", async () => {
  await using mocks = await openMocks({ smtp: { preset: "smtp", starttls: true } });
  const program = `
    const socket = require("net").connect(${mocks.urlOf("smtp").port}, "127.0.0.1");
    const reply = () => require("events").once(socket, "data").then(String);
    (async () => {
      await reply();
      socket.write("EHLO a\\r\\n");
      if (!(await reply()).includes("STARTTLS")) throw new Error("it is not offered");
      socket.write("STARTTLS\\r\\n");
      await reply();
      const secure = require("tls").connect({ socket, host: "127.0.0.1" }, () => secure.end(console.log("trusted")));
      secure.resume();
    })();`;
  const env = withProxy({}, {}, mocks.dependencies.namesOf(0));
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=commonjs", "-e", program], { env });
  expect([stdout, env["HTTPS_PROXY"]]).toEqual(["trusted\n", undefined]);
});

test("the proxy opens a tunnel only to a declared host", async () => {
  await using mocks = await openMocks({ stripe: { preset: "stripe", host: "api.stripe.invalid" } });
  const { port } = new URL(mocks.dependencies.namesOf(0)["proxy"] ?? "");
  const statusFor = async (host: string): Promise<string> => {
    const socket = connect(Number(port), "127.0.0.1");
    socket.write(`CONNECT ${host}:443 HTTP/1.1\r\nhost: ${host}\r\n\r\n`);
    return String(await once(socket, "data").finally(() => socket.destroy())).slice(9, 12);
  };
  expect([await statusFor("api.stripe.invalid"), await statusFor("other.invalid")]).toEqual(["200", "403"]);
});

test("fixed responses get a new id for each effect, and only declared routes are served", async () => {
  const respond = { "POST /send": { status: 202, body: { id: "${id}" } }, "POST /search": {}, "PUT /users/*": {} };
  await using mocks = await openMocks({ mail: { respond, safe: ["POST /search"] } });
  const call = (method: string, path: string) => fetch(new URL(path, mocks.urlOf("mail")), { method, body: "{}" });
  expect(await (await call("POST", "/send")).text()).not.toBe(await (await call("POST", "/send")).text());
  for (const [method, path] of [
    ["POST", "/search"],
    ["PUT", "/users/1"],
    ["PUT", "/users/1"],
  ] as const)
    await call(method, path);
  expect((await call("POST", "/v3/top-secret/42")).status).toBe(404);
  expect(mocks.results()).toEqual(["executed", "executed", "read", "executed", "replayed", "undeclared"]);
  expect(mocks.dependencies.log.calls.at(-1)?.route).toBe("POST /v3/[redacted]/*");
});

test("every call is forwarded, and those with one key are one effect", async () => {
  const got: string[] = [];
  const server = createServer((request, response) => response.end(`${got.push(`${request.method} ${request.url}`)}`));
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const forward = `http://127.0.0.1:${(server.address() as AddressInfo).port}/base/`;
  await using mocks = await openMocks({ stock: { forward, key: { body: "/key" } } });
  const call = (key: string) =>
    fetch(new URL("/hold?a=1", mocks.urlOf("stock")), { method: "POST", body: JSON.stringify({ key }) });
  for (const key of ["a", "a", "b"]) await call(key);
  expect(got).toEqual(Array(3).fill("POST /base/hold?a=1"));
  await once(server.close(), "close");
  expect((await call("c")).status).toBe(502);
  expect(mocks.results()).toEqual(["executed", "replayed", "executed", "failed"]);
});

const MARKER = "ip01234567-0123456789abcdef";

/** Sends a mail with `MARKER` in base64, and resolves to the codes of the server. */
async function mailTo({ port }: URL, headers = ""): Promise<readonly string[]> {
  const message = `${headers}Content-Transfer-Encoding: base64\r\n\r\n${Buffer.from(`Order ${MARKER}`).toString("base64")}\r\n.`;
  const commands = ["HELO a", "MAIL FROM:<a@example.com>", "RCPT TO:<b@example.com>", "DATA", message, "QUIT"];
  const socket = connect(Number(port), "127.0.0.1");
  const codes: string[] = [];
  for await (const line of createInterface(socket)) {
    const command = commands[codes.push(line.slice(0, 3)) - 1];
    if (command !== undefined) socket.write(`${command}\r\n`);
  }
  return codes;
}

test("a mail is an effect, and its names are found inside base64", async () => {
  await using mocks = await openMocks({ smtp: { preset: "smtp" } });
  expect(await mailTo(mocks.urlOf("smtp"))).toEqual(["220", "250", "250", "250", "354", "250", "221"]);
  expect(mocks.dependencies.log.calls).toMatchObject([{ result: "executed", noun: "mail", names: [MARKER] }]);
});

test("two copies of a mail are identical, although each has its own Message-ID", async () => {
  await using mocks = await openMocks({ smtp: { preset: "smtp" } });
  for (const header of ["Message-ID: <1@a>", "Message-ID: <2@a>", "Subject: other"])
    await mailTo(mocks.urlOf("smtp"), `${header}\r\n`);
  const [first, ...others] = mocks.dependencies.log.calls.map(({ digest }) => digest);
  expect(others.map((digest) => digest === first)).toEqual([true, false]);
});

test.each([
  ["fail-before", "failed", ["451", "221"]],
  ["fail-after", "executed", []],
  ["close-after", "executed", []],
] as const)("a mail gets an error code only if it was not accepted: %s", async (behaviour, result, codes) => {
  await using mocks = await openMocks({ smtp: { preset: "smtp" } });
  const { log, faults } = mocks.dependencies;
  const attempt = { reference: MARKER, key: null, endpoint: "pay", request: {}, payload: { kind: "original" } };
  log.owners.request(attempt as Attempt, 0);
  await faults.instruct(MARKER, [{ do: behaviour }], "DATA at smtp");
  expect((await mailTo(mocks.urlOf("smtp"))).slice(5)).toEqual(codes);
  expect(mocks.results()).toEqual([result]);
});

test("a script ends after Stripe's SDK has retried an error", async () => {
  await using mocks = await openMocks({
    stripe: { preset: "stripe", respond: { "POST /v1/customers": { status: 500, body: { error: {} } } } },
  });
  const { hostname: host, port } = mocks.urlOf("stripe");
  const options = JSON.stringify({ host, port, protocol: "http", telemetry: false, maxNetworkRetries: 1 });
  const program = `require("stripe")("sk_test_local", ${options}).customers.create({}).catch((e) => console.log(e.statusCode))`;
  // If a connection stayed open, it would keep the process alive for two minutes, beyond this timeout.
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", program], { cwd: PROJECT, timeout: 30_000 });
  expect([stdout.trim(), mocks.results().length]).toEqual(["500", 2]);
});
