import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { WALLETS_IN_MEMORY } from "../../dev/testing/wallet-service.ts";
import { TEST_PASSWORD } from "../../http/samples/test-values.ts";
import { trafficTo } from "../../http/traffic.ts";
import { httpRecording } from "../../journeys/recordings/files/http-file.ts";
import { Secrets } from "../../journeys/recordings/linking/secrets.ts";
import { type Recorded, type Recording, recorded } from "../../journeys/recordings/recorded.ts";
import { type Learned, learnTraffic, type Wishes } from "./learn.ts";

const USER = { email: "mia@shop.example", password: "hunter2-Secret" };
const TOKEN = "9f8e7d6c5b4a39281706f5e4d3c2b1a0";
const BEARER = { authorization: `Bearer ${TOKEN}` };
const WALLET = { request: { method: "POST", path: "/wallets" }, value: "/id" };
const LOGIN = { method: "POST", path: "/login", body: { ...USER, password: TEST_PASSWORD } };

async function learned(
  recording: Recording,
  env = {},
  wishes: Partial<Wishes> = {},
  code = WALLETS_IN_MEMORY,
): Promise<Learned> {
  const service = spawn(process.execPath, ["-e", code], { env: { PORT: "0", ...env } });
  onTestFinished(() => void service.kill());
  const url = new URL(`http://127.0.0.1:${parseInt(String(await once(service.stdout, "data")), 10)}`);
  const usual = { headers: {}, key: null, requests: [], maySeed: true, hasLimits: false, routes: [] };
  const traffic = trafficTo([url], new AbortController().signal);
  const found = await learnTraffic(traffic, recording, new Secrets(recording), {
    ...usual,
    signUps: async () => [],
    ...wishes,
  });
  const written = JSON.stringify([
    found.candidates,
    found.unfinished,
    found.caller?.written,
    found.caller?.seed?.command,
  ]);
  for (const secret of [TOKEN, USER.password]) expect(written).not.toContain(secret);
  return found;
}

function post(url: string, body: object | null, headers = {}, answer: object = {}, set = {}): Recorded {
  const reply = { status: 200, headers: set, body: JSON.stringify(answer) };
  return recorded({
    method: "POST",
    url,
    headers: Object.entries(headers),
    body: body ? JSON.stringify(body) : "",
    reply,
  });
}

/** Returns a recorded transfer whose ids come from another database. */
function transferWith(headers: object): readonly Recorded[] {
  return [
    post("/wallets", null, headers, { id: 71 }),
    post("/wallets", null, headers, { id: 72 }),
    post("/wallets/71/deposits", { amount: 72 }, headers, { id: 71 }),
    post("/transfers", { from: 71, to: 72, amount: 60 }, { ...headers, "Idempotency-Key": "k1" }, { id: 73 }),
  ];
}

function expectTransfer({ candidates: [first] }: Learned): void {
  expect(first).toMatchObject({
    samples: { 0: { path: "/transfers" } },
    key: { header: "Idempotency-Key" },
    isKeyAssumed: false,
  });
  const { body, headers, ownSetup = {} } = first?.samples[0] ?? {};
  const [from, to] = ["wallet_id", "wallet_id_2"];
  expect(JSON.parse(body ?? "")).toEqual({ from: `\${${from}}`, to: `\${${to}}`, amount: 1 });
  expect(headers).toEqual({});
  expect(ownSetup).toEqual({
    [from]: WALLET,
    [to]: WALLET,
    deposits: { request: { method: "POST", path: `/wallets/\${${from}}/deposits`, body: { amount: 72 } } },
  });
}

const SIGN_UP = post("/register", USER, {}, { id: 71 });
const LOG_IN = post("/login", USER, {}, { data: { accessToken: TOKEN }, user: { id: 71 } });

test("a registration gets our own password, ids become steps, and a deposit that gives no value is found", async () => {
  const found = await learned({ requests: [SIGN_UP, LOG_IN, ...transferWith(BEARER)] });
  expectTransfer(found);
  expect(found.caller?.written).toEqual({ headers: {}, login: { request: LOGIN, token: "/data/accessToken" } });
  expect(found.caller?.seed?.command).toContain(
    `/register -H 'content-type: application/json' -d '${JSON.stringify(LOGIN.body)}'`,
  );
  expect(found.variables).toEqual([]);
  const [email] = /mia\w{4}@shop\.example/.exec(found.second?.seed ?? "") ?? [];
  expect(found.second?.written).toMatchObject({ login: { request: { body: { email, password: TEST_PASSWORD } } } });
});

test("an export without credentials and responses, as Chrome sanitizes it, gets the token of the replay", async () => {
  const requests = [SIGN_UP, LOG_IN, ...transferWith({})].map((one) => ({ ...one, reply: undefined }));
  expectTransfer(await learned({ requests }));
});

test("a session cookie becomes login.cookie, and other cookies are dropped", async () => {
  const login = post("/login", USER, {}, {}, { "set-cookie": `sid=${TOKEN}; HttpOnly` });
  const requests = [SIGN_UP, login, ...transferWith({ cookie: `_ga=GA1.2.33445566; sid=${TOKEN}` })];
  const found = await learned({ requests }, { COOKIES: "1" });
  expectTransfer(found);
  expect(found.caller?.written).toEqual({ headers: {}, login: { request: LOGIN, cookie: "sid" } });
});

test("the password of a user that exists already becomes a variable", async () => {
  const found = await learned(
    { requests: [LOG_IN, ...transferWith(BEARER)] },
    { SEEDED: `${USER.email}:${USER.password}` },
  );
  onTestFinished(() => void delete process.env["IDEMPROOF_AUTH_PASSWORD"]);
  expectTransfer(found);
  expect(found.variables.map(({ name }) => name)).toEqual(["IDEMPROOF_AUTH_PASSWORD"]);
  expect(found.caller?.written).toMatchObject({
    login: { request: { body: { password: "${env:IDEMPROOF_AUTH_PASSWORD}" } } },
  });
});

test("traffic that begins after the login gets a new user, and says why if there can be none", async () => {
  const requests = transferWith(BEARER);
  const own = { email: "alice@example.com", password: TEST_PASSWORD };
  const found = await learned({ requests }, {}, { signUps: async () => [post("/register", own), post("/login", own)] });
  expectTransfer(found);
  expect(found.caller?.seed?.command).toContain("alice@example.com");
  const { candidates, unfinished } = await learned({ requests });
  expect(candidates).toEqual([]);
  expect(unfinished[0]?.reason).toMatch(
    /^it got 401 log in first, expected a 2xx: record the registration and the login/,
  );
});

test("with a seed of the user, the registration and the login are steps of the caller", async () => {
  const { candidates, caller } = await learned(
    { requests: [SIGN_UP, LOG_IN, ...transferWith(BEARER)] },
    {},
    { maySeed: false },
  );
  expect(caller?.written).toEqual({ headers: {} });
  expect(candidates[0]?.samples[0]).toMatchObject({
    headers: { authorization: "Bearer ${access_token}" },
    setup: {
      register: { request: { path: "/register" } },
      access_token: { request: LOGIN, value: "/data/accessToken" },
    },
  });
});

test("a file without scripts, in another order, with one wallet and a gateway's prefix, is linked by names", async () => {
  const text = `
POST {{base}}/api/transfers
Authorization: Bearer {{token}}
Idempotency-Key: {{$guid}}

{"from": {{walletId}}, "to": {{otherWalletId}}, "amount": 60}
###
POST {{base}}/api/login

${JSON.stringify(USER)}
###
POST {{base}}/api/register

${JSON.stringify(USER)}
###
POST {{base}}/api/wallets
Authorization: Bearer {{token}}
###
POST {{base}}/api/wallets/{{walletId}}/deposits
Authorization: Bearer {{token}}

{"amount": 72}
###
POST {{base}}/api/cards/{{cardId}}/charges
Authorization: Bearer {{token}}
###
POST {{base}}/api/receipts
Content-Type: image/png

< /etc/receipt.png`;
  const found = await learned(
    httpRecording(text, {}, () => null),
    {},
    { routes: ["/login", "/register", "/wallets"] },
  );
  expectTransfer(found);
  expect(found.unfinished.map(({ line, reason }) => `${line}: ${reason}`)).toEqual([
    "POST /api/cards/{id}/charges: no response and no environment gives a value for {{cardId}}",
    "POST /api/receipts: its body is in /etc/receipt.png, which is no text file in the project",
  ]);
});

const SEEDED = { SEEDED: `${USER.email}:${TEST_PASSWORD}` };
const KEYED = { ...BEARER, "Idempotency-Key": "k1" };
const TOP_UP = post("/top-ups", { amount: 5000 }, BEARER);
const PAYOUT = post("/payouts", { amount: 25 }, KEYED);
const topUp = (amount: number) => ({ top_ups: { request: { method: "POST", path: "/top-ups", body: { amount } } } });

test("the only wallet of a user is filled once for a whole run, although the replay has left funds in it", async () => {
  const { candidates } = await learned({ requests: [LOG_IN, TOP_UP, PAYOUT] }, SEEDED);
  const [payout, deposit] = candidates.map(({ samples }) => samples[0]);
  expect(payout).toMatchObject({ path: "/payouts", body: '{"amount":1}', setup: topUp(1_000_000) });
  expect(payout?.ownSetup).toBeUndefined();
  expect(deposit).toEqual({ method: "POST", path: "/top-ups", headers: {}, body: '{"amount":5000}' });
});

test("two operations that spend from one wallet both get its deposit", async () => {
  const other = post("/withdrawals", { amount: 30 }, KEYED);
  const { candidates } = await learned({ requests: [LOG_IN, TOP_UP, PAYOUT, other] }, SEEDED);
  expect(candidates.slice(0, 2).map(({ samples }) => samples[0].setup)).toEqual([topUp(1_000_000), topUp(1_000_000)]);
});

test("a second user fills a wallet of its own", async () => {
  const { candidates, second } = await learned({ requests: [SIGN_UP, LOG_IN, TOP_UP, PAYOUT] });
  expect(candidates[0]?.samples[0].setup).toEqual(topUp(1_000_000));
  expect(second).not.toBeNull();
});

test("if the service allows only small deposits, each operation gets its own", async () => {
  const { candidates } = await learned({ requests: [LOG_IN, TOP_UP, PAYOUT] }, { ...SEEDED, TOP_UP_MAX: "5000" });
  expect(candidates[0]?.samples[0].ownSetup).toEqual(topUp(5000));
});

test("a request that spends nothing gets no deposit", async () => {
  const keyed = post("/top-ups", { amount: 25 }, KEYED);
  const { candidates } = await learned({ requests: [LOG_IN, ...transferWith(BEARER).slice(0, 3), keyed] }, SEEDED);
  expect(candidates[0]?.samples[0]).toEqual({ method: "POST", path: "/top-ups", headers: {}, body: '{"amount":25}' });
});

test("a shared account opens with enough funds, and its id is no key beside a real one", async () => {
  const account = post("/accounts", { id: "main_1", balance: 100 }, BEARER);
  const fee = post("/fees", { account: "main_1", amount: 25 }, KEYED);
  const { candidates } = await learned({ requests: [LOG_IN, account, fee] }, SEEDED);
  const [charge, opening] = candidates.map(({ samples }) => samples[0]);
  expect(charge?.setup).toMatchObject({ accounts: { request: { body: { id: "main_1", balance: 10_000_000 } } } });
  expect(JSON.parse(opening?.body ?? "")).toEqual({ id: "${operation}", balance: 100 });
});

test("an id that a response has as a number is sent as a text if the service asks for one", async () => {
  const wallet = post("/wallets", null, BEARER, { id: 71 });
  const payout = post("/payouts", { wallet: "71", amount: 0 }, KEYED);
  const { candidates } = await learned({ requests: [LOG_IN, wallet, payout] }, SEEDED);
  expect(candidates[0]?.samples[0]).toMatchObject({
    body: '{"wallet":"${wallet_id_text}","amount":0}',
    ownSetup: { wallet_id_text: { ...WALLET, value: '"id": *(\\d+)' } },
  });
});

test("a route that looks like a scheduled run is offered the earlier writes as its setup", async () => {
  const { candidates } = await learned({ requests: [LOG_IN, TOP_UP, post("/billing/run", null, BEARER)] }, SEEDED);
  expect(candidates.find(({ name }) => name === "run")?.keyless).toEqual({ setups: [topUp(5000)] });
});

test("a change of the PIN stays a comment", async () => {
  const found = await learned({ requests: [LOG_IN, TOP_UP, post("/pin/update", { newPin: "1111" }, BEARER)] }, SEEDED);
  expect(found.candidates.map(({ line }) => line)).toEqual(["POST /top-ups"]);
  expect(found.unfinished).toMatchObject([{ line: "POST /pin/update", reason: expect.stringContaining("sets a PIN") }]);
});

const XID = "ea0212d3-abd6-406f-8c67-868e814a2436";
const AS_CUSTOMER = { "x-api-key": TOKEN };
const CUSTOMER = post("/open/customers", { customer_xid: XID }, {}, { token: TOKEN });
const CARD_ON = post("/open/card/on", null, AS_CUSTOMER);
const CARD_OFF = post("/open/card/off", null, AS_CUSTOMER);
const LOAD = post("/open/card/loads", { amount: 5 }, AS_CUSTOMER);

test("a step of the caller that works only once is no operation too, also if its repeat gets a 500", async () => {
  const { candidates, unfinished } = await learned({ requests: [CUSTOMER, CARD_ON, LOAD] });
  expect(candidates.map(({ line }) => line)).toEqual(["POST /open/card/loads"]);
  expect(Object.keys(candidates[0]?.samples[0].setup ?? {})).toEqual(["token", "on"]);
  expect(unfinished.map(({ reason }) => reason)).toEqual(Array(2).fill(expect.stringContaining("works only once")));
});

test.each([
  ["before", [CARD_OFF, LOAD]],
  ["after", [LOAD, CARD_OFF]],
])("a write that switches off what an operation needs is left out, if it was recorded %s it", async (_, last) => {
  const { candidates, unfinished } = await learned({ requests: [CUSTOMER, CARD_ON, ...last] });
  expect(candidates.map(({ line }) => line)).toEqual(["POST /open/card/loads"]);
  expect(Object.keys(candidates[0]?.samples[0].setup ?? {})).toEqual(["token", "on"]);
  expect(unfinished.find(({ line }) => line.endsWith("/off"))?.reason).toContain("refuses POST /open/card/loads");
});

/** This service locks a room permanently, and confirms only the keys that it has issued. */
const ROOMS = `
const [rooms, keys] = [new Set(), new Set()];
const server = require("node:http").createServer(async (request, response) => {
  const { room_id, idempotencyKey = crypto.randomUUID() } = await require("node:stream/consumers").json(request);
  if (request.url === "/confirm") return response.writeHead(keys.has(idempotencyKey) ? 200 : 404).end("{}");
  if (typeof room_id !== "number" || rooms.has(room_id)) return response.writeHead(500).end("{}");
  rooms.add(room_id);
  keys.add(idempotencyKey);
  response.end(JSON.stringify({ idempotencyKey }));
}).listen(0, "127.0.0.1", () => console.log(String(server.address().port)));`;

test("a numeric id that works once gets a new number, and a key that the service issues comes from a step", async () => {
  const key = { idempotencyKey: TOKEN };
  const requests = [post("/bookings", { room_id: 8, user_id: 8 }, {}, key), post("/confirm", key)];
  const { candidates } = await learned({ requests }, {}, {}, ROOMS);
  const [sample] = candidates.find(({ name }) => name === "confirm")?.samples ?? [];
  expect(JSON.parse(sample?.body ?? "")).toEqual({ idempotencyKey: "${idempotency_key}" });
  expect(sample?.ownSetup).toEqual({
    idempotency_key: {
      request: { method: "POST", path: "/bookings", body: { room_id: "${number}", user_id: 8 } },
      value: "/idempotencyKey",
    },
  });
});

const NUMBERED_ACCOUNTS = `
const accounts = new Set(), keys = new Set();
const server = require("node:http").createServer(async (request, response) => {
  const body = JSON.parse(await require("node:stream/consumers").text(request));
  const key = request.headers.referenceid;
  const isValid = request.url === "/accounts" ? !accounts.has(body.id) : accounts.has(body.from) && accounts.has(body.to);
  response.writeHead(keys.has(key) || isValid ? 200 : 400).end("{}");
  if (isValid && !keys.has(key)) keys.add(key) && accounts.add(body.id);
}).listen(0, "127.0.0.1", () => console.log(String(server.address().port)));`;

test("accounts whose numbers the client chose become steps of the caller, and a reference in a header is the key", async () => {
  const requests = [
    post("/accounts", { id: 12, balance: 50 }, { referenceId: "r1" }),
    post("/accounts", { id: 34, balance: 50 }, { referenceId: "r2" }),
    post("/transfers", { from: 12, to: 34, amount: 12 }, { referenceId: "r3" }),
  ];
  const { candidates } = await learned({ requests }, {}, {}, NUMBERED_ACCOUNTS);
  const transfer = candidates.find(({ name }) => name === "transfers");
  expect(transfer?.key).toEqual({ header: "Referenceid" });
  expect(Object.values(transfer?.samples[0].setup ?? {})).toMatchObject([
    { request: { body: { id: 12, balance: 10_000_000 } } },
    { request: { body: { id: 34, balance: 10_000_000 } } },
  ]);
});
