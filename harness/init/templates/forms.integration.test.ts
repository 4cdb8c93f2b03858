/** Tests how a recording or a request becomes a target file, with small in-process services. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Database from "libsql";
import { expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Candidate, Written } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { readTraffic } from "../../journeys/recordings/files/traffic-file.ts";
import { Secrets } from "../../journeys/recordings/linking/secrets.ts";
import { ownRequests } from "../../journeys/recordings/own-requests.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { CallTap } from "../../service/mocks/call-tap.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { withKeyless } from "../guessing/keyless-candidates.ts";
import { triedProposal } from "../proposal/propose.ts";
import { targetText } from "../proposal/target-text.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import { learnTraffic } from "./learn.ts";

vi.setConfig({ testTimeout: 60_000 });

type Answer = readonly [status: number, body: string | object, headers?: Record<string, string>];
type Handler = (request: IncomingMessage, body: string) => Answer;

async function served(handle: Handler): Promise<URL> {
  const server = createServer(async (request, response) => {
    const [status, body, headers] = handle(request, await text(request));
    response.writeHead(status, headers).end(typeof body === "string" ? body : JSON.stringify(body));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

async function fileFor(
  url: URL,
  candidates: readonly Candidate[],
  caller: Written = {},
  watching: Partial<Explored> = {},
): Promise<string> {
  const given = { name: "shop", place: { urls: [url.origin] }, caller };
  const [first, ...others] = withKeyless(candidates, new ProjectFiles(await temporaryFiles({})), given);
  if (first === undefined) throw new Error("no candidate");
  const explored = { given, traffic: trafficTo([url], new AbortController().signal), database: null, processor: null };
  return targetText(given, await triedProposal({ ...explored, ...watching }, [first, ...others], ""));
}

async function learnedFrom(entries: readonly object[], url: URL) {
  const directory = await temporaryFiles({ "a.har": JSON.stringify({ log: { version: "1.2", entries } }) });
  const saved = readTraffic([join(directory, "a.har")]);
  const recording = { ...saved, requests: ownRequests(saved.requests, (path) => path === "/orders").requests };
  const wishes = { headers: {}, key: null, requests: [], maySeed: false, hasLimits: false, routes: [] };
  const traffic = trafficTo([url], new AbortController().signal);
  const found = await learnTraffic(traffic, recording, new Secrets(recording), { ...wishes, signUps: async () => [] });
  onTestFinished(() => {
    for (const { name } of found.variables) delete process.env[name];
  });
  return found;
}

async function fileFrom(entries: readonly object[], url: URL): Promise<string> {
  const { candidates, caller } = await learnedFrom(entries, url);
  return fileFor(url, candidates, caller?.written);
}

function pairs(values: Readonly<Record<string, string>> = {}): readonly object[] {
  return Object.entries(values).map(([name, value]) => ({ name, value }));
}

/** An entry of a HAR file. */
function entry(url: string, headers: Record<string, string>, body: string | null, [status, answer, set]: Answer) {
  const mimeType = body?.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded";
  const content = { text: typeof answer === "string" ? answer : JSON.stringify(answer) };
  return {
    request: {
      method: body ? "POST" : "GET",
      url,
      headers: pairs(headers),
      postData: body && { mimeType, text: body },
    },
    response: { status, headers: pairs(set), content, redirectURL: set?.["location"] ?? "" },
  };
}

const PASSWORD = "hunter2-Secret";
const page = (token: string): string => `<form><input type="hidden" name="csrf_token" value="${token}"></form>`;

/** Behaves like Django: a login renews the CSRF token, and a rejected form is shown again with 200. */
function formService(password: string): Handler {
  const sessions = new Set<string>();
  return ({ method, url, headers }, body) => {
    const cookies = new URLSearchParams(headers.cookie?.replaceAll("; ", "&"));
    const [form, csrf] = [new URLSearchParams(body), cookies.get("csrf") ?? randomUUID()];
    if (method === "POST" && form.get("csrf_token") !== `m${csrf}`) return [403, "<title>403 Forbidden</title>"];
    if (url !== "/login" && !sessions.has(cookies.get("sid") ?? "")) return [302, "", { location: "/login?next=/" }];
    if (method === "GET") return [200, page(`m${csrf}`), { "set-cookie": `csrf=${csrf}` }];
    if (url !== "/login") return [302, "", { location: "/" }];
    if (form.get("password") !== password) return [200, page(`m${csrf}`)];
    const sid = randomUUID();
    sessions.add(sid);
    return [302, "", { location: "/", "set-cookie": `sid=${sid}, csrf=${randomUUID()}` }];
  };
}

const [BEFORE, AFTER, SESSION] = [randomUUID(), randomUUID(), randomUUID()];
const LOGGED_IN = { cookie: `csrf=${AFTER}; sid=${SESSION}` };
const FORMS = [
  entry("http://shop.example/login", {}, null, [200, page(`m${BEFORE}`), { "set-cookie": `csrf=${BEFORE}` }]),
  entry(
    "http://shop.example/login",
    { cookie: `csrf=${BEFORE}` },
    `csrf_token=m${BEFORE}&user=mia&password=${PASSWORD}`,
    [302, "", { location: "/", "set-cookie": `sid=${SESSION}, csrf=${AFTER}` }],
  ),
  entry("http://shop.example/orders", LOGGED_IN, null, [200, page(`m${AFTER}`)]),
  entry("http://shop.example/orders", LOGGED_IN, `csrf_token=m${AFTER}&amount=25&note=rent`, [
    302,
    "",
    { location: "/" },
  ]),
];

/** Chrome exports no cookies, and no body of a page that the user has left. */
const OF_CHROME = FORMS.map(({ request, response }) => ({
  request: { ...request, headers: pairs({ referer: request.url }) },
  response: { ...response, headers: pairs(response.redirectURL ? { location: "/" } : {}), content: { size: 189 } },
}));

test.each([
  ["a whole recording", FORMS],
  ["an export of Chrome", OF_CHROME],
  ["an export that began after the first page", OF_CHROME.slice(1)],
])("a form without a key in %s gets the token of its page, and a redirect is its success", async (_, entries) => {
  const file = await fileFrom(entries, await served(formService(PASSWORD)));
  const { callers, operations } = parse(file);
  expect(operations.orders).toMatchObject({ success: [302], request: { form: { note: "${operation}" } } });
  const [, step = ""] = /^\$\{(\w+)\}$/.exec(operations.orders.request.form.csrf_token) ?? [];
  expect(callers.caller.setup[step].request).toMatchObject({ method: "GET", path: "/orders" });
  for (const secret of [PASSWORD, BEFORE, AFTER, SESSION]) expect(file).not.toContain(secret);
});

test("a hidden field of any name gets its value from a page whose body was not exported", async () => {
  const nonce = randomUUID();
  const url = await served(({ method }, body) =>
    method === "GET"
      ? [200, `<input type="hidden" name="form_nonce" value="${nonce}">`]
      : [body.includes(nonce) ? 201 : 400, {}],
  );
  const { candidates } = await learnedFrom(
    [
      entry("http://shop.example/orders", {}, null, [200, ""]),
      entry("http://shop.example/orders", {}, `form_nonce=${BEFORE}&amount=5`, [201, ""]),
    ],
    url,
  );
  expect(candidates).toMatchObject([
    { hasWorked: true, samples: [{ body: expect.stringContaining("${form_nonce}") }] },
  ]);
});

test("a refused registration is named, and is not asked for", async () => {
  const user = `user=mia&password=${PASSWORD}`;
  const entries = ["register", "login"].map((path) => entry(`http://shop.example/${path}`, {}, user, [200, {}]));
  const { unfinished } = await learnedFrom(entries, await served(() => [403, {}]));
  expect(unfinished[0]?.reason).toContain("the recorded registration POST /register was refused");
});

test("a login form that is shown again has refused its user, and the reason says so", async () => {
  const { unfinished } = await learnedFrom(FORMS, await served(formService("another")));
  expect(unfinished.map(({ line, reason }) => `${line}: ${reason}`)).toEqual([
    expect.stringMatching(/^POST \/login: it got 200 .*a page that refuses the form/),
    expect.stringMatching(/^POST \/orders: it got 302, .*the recorded login POST \/login was refused/),
  ]);
});

test("a mutation that uses up the session of a guest counts once for that session", async () => {
  const states = new Map<unknown, string>();
  const url = await served(({ headers }, body) => {
    const [, name = ""] = /\{ (\w+)/.exec(body) ?? [];
    const token = headers.authorization?.slice("Bearer ".length) ?? randomUUID();
    const needed = { setAddress: /addItem|setAddress/, addPayment: /setAddress/ }[name];
    if (needed?.test(states.get(token) ?? "") === false)
      return [200, { data: { [name]: { errorCode: "STATE", message: "not now" } } }];
    states.set(token, name);
    return [200, { data: { [name]: { id: [...states.keys()].indexOf(token) } } }, { "shop-token": token }];
  });
  const entries = ["addItem", "setAddress", "addPayment"].map((name, index) =>
    entry(
      "http://shop.example/graphql",
      index === 0 ? {} : { authorization: `Bearer ${SESSION}` },
      JSON.stringify({ query: `mutation { ${name} { id } }` }),
      [200, { data: { [name]: { id: 7 } } }, { "shop-token": SESSION }],
    ),
  );
  const { operations } = parse(await fileFrom(entries, url));
  expect(Object.keys(operations)).toEqual(["add-payment"]);
  expect(operations["add-payment"].once).toBe("shop_token");
  expect(Object.keys(operations["add-payment"].setup)).toEqual(["shop_token", "set_address"]);
});

test.each(["Chrome", "Firefox"])("nothing of the user or of another host leaves an export of %s", async (browser) => {
  const [token, visitor, theirKey] = [`eyJhbGciOiJIUzI1NiJ9.e30.${randomUUID()}`, "GA1.2.334455667", randomUUID()];
  const [elsewhere, received]: [string[], string[]] = [[], []];
  const otherHost = (): Promise<URL> => served(({ url }) => [200, { seen: elsewhere.push(`${url}`) }]);
  const [other, shop] = [(await otherHost()).origin, (await otherHost()).origin];
  const live = randomUUID();
  const url = await served(({ url: path, headers }, body) => {
    received.push(JSON.stringify([path, headers, body]));
    if (path === "/login") return [200, { token: live }];
    if (path === "/pay") return [302, "", { location: `${other}/checkout` }];
    return headers.authorization === `Bearer ${live}` ? [201, { id: received.length }] : [401, {}];
  });
  const cookies = { _ga: visitor, sid: SESSION };
  const own = {
    ...(browser === "Chrome"
      ? { ":authority": shop, ":scheme": "http", "sec-ch-ua": '"Chromium";v="131"', priority: "u=1, i" }
      : { Host: new URL(shop).host, "Sec-GPC": "1", "Alt-Used": new URL(shop).host, TE: "trailers" }),
    "User-Agent": `Mozilla/5.0 ${browser}`,
    Accept: "*/*",
    Origin: shop,
    Referer: `${other}/ad?visitor=${visitor}`,
    Cookie: `_ga=${visitor}; sid=${SESSION}`,
  };
  const bearer = { ...own, Authorization: `Bearer ${token}` };
  const entries = [
    entry(`${other}/tag.js`, own, null, [200, ""]),
    entry(`${shop}/login`, own, JSON.stringify({ user: "mia", password: PASSWORD }), [200, { token }]),
    entry(`${other}/collect?cid=${visitor}`, { ...own, "X-Api-Key": theirKey }, '{"event":"login"}', [204, ""]),
    entry(`${shop}/orders`, { ...bearer, "Idempotency-Key": "k1" }, '{"amount":5}', [201, { id: 7 }]),
    entry(`${shop}/pay`, bearer, null, [302, "", { location: `${other}/checkout` }]),
    entry(`${other}/checkout`, own, null, [0, ""]),
    entry(`${other.replace("http", "ws")}/live`, own, null, [101, ""]),
  ].map(({ request, response }, index) => ({
    ...(browser === "Chrome"
      ? { _initiator: { type: "script", url: `${other}/tag.js` }, _resourceType: "fetch" }
      : { _securityState: "insecure", connection: "80" }),
    pageref: "page_1",
    startedDateTime: `2026-01-01T10:00:0${index}.000+01:00`,
    request: { ...request, httpVersion: "HTTP/1.1", cookies: pairs(cookies), queryString: [], headersSize: -1 },
    response: { ...response, cookies: pairs(cookies), bodySize: -1 },
    serverIPAddress: "127.0.0.1",
  }));
  const file = await fileFrom(entries, url);
  expect(Object.keys(parse(file).operations)).toEqual(["orders"]);
  expect(elsewhere).toEqual([]);
  const hosts = [other, shop].map((one) => new URL(one).host);
  for (const hidden of [token, visitor, theirKey, SESSION, PASSWORD, "/collect", "Mozilla", ...hosts])
    expect(file + received.join()).not.toContain(hidden);
});

function posted(path: string, body: object): Candidate {
  return givenCandidate({ method: "POST", path, headers: {}, body: JSON.stringify(body) }, null);
}

test("every field that must be unique gets the marker, and no other", async () => {
  const taken = new Set<string>();
  const url = await served((_, body) => {
    const { slug, sku, currency } = JSON.parse(body);
    if (currency !== "EUR") return [400, {}];
    if (taken.has(`slug ${slug}`) || taken.has(`sku ${sku}`)) return [409, {}];
    return [201, { id: taken.add(`slug ${slug}`).add(`sku ${sku}`).size }];
  });
  const body = { title: "Hat", slug: "hat", sku: "h-1", currency: "EUR" };
  const { operations } = parse(await fileFor(url, [posted("/products", body)]));
  expect(operations.products.request.body).toEqual({ ...body, slug: "${operation}", sku: "${operation}" });
});

test("a slug whose repeat writes nothing gets the marker, and so does the subject of a later mail", async () => {
  const file = join(await temporaryFiles(), "app.db");
  const writer = new Database(file, { timeout: 10_000 });
  onTestFinished(() => void writer.close());
  writer.exec("pragma journal_mode = wal; create table campaigns (slug text primary key not null, subject text)");
  const url = await served((_, body) => {
    const { slug, subject } = JSON.parse(body);
    writer.prepare("insert or ignore into campaigns values (?, ?)").run([slug, subject]);
    return [201, { slug }];
  });
  const ownership = { isOwnDatabase: true, isOwnServer: true };
  await using database = await WatchedDatabase.open(`sqlite://${file}`, new AbortController().signal, ownership);
  const candidate = posted("/campaigns", { slug: "winter-sale", subject: "Winter sale" });
  const { operations } = parse(await fileFor(url, [candidate], {}, { database, tap: new CallTap() }));
  expect(operations.campaigns.request.body).toEqual({ slug: "${operation}", subject: "${operation}" });
});

/** This handler's replay is shorter than its first response. Its route `/events` rejects a key. */
function topUps(): Handler {
  const ids = new Map<unknown, string>();
  return ({ url }, body) => {
    const { idempotencyKey = Symbol(), amount } = JSON.parse(body);
    if (url === "/events") return typeof idempotencyKey === "symbol" ? [201, {}] : [400, { error: "invalid body" }];
    if (ids.has(idempotencyKey)) return [201, { status: "already_processed", id: ids.get(idempotencyKey) }];
    return [201, { id: ids.set(idempotencyKey, randomUUID()).get(idempotencyKey), amount }];
  };
}

test("a shorter replay does not hide that another amount is accepted, and a strict route is not blamed", async () => {
  const candidates = [posted("/topups", { amount: 5, idempotencyKey: "k1" }), posted("/events", { name: "gig" })];
  const file = await fileFor(await served(topUps()), candidates);
  expect(file).toContain("FOUND POST /topups: a used key with another /amount got the first response");
  expect(file).toContain("left out POST /events: it takes no key in the field /idempotencyKey: it works without");
});

test("the header webhook-id of a request may be its key", () => {
  const request = { method: "POST", path: "/hooks", headers: { "webhook-id": "msg_1" }, body: "{}" };
  expect(givenCandidate(request, null).key).toEqual({ header: "webhook-id" });
});

test("a key that the service issues for a header comes from a step, and its operation counts once for it", async () => {
  const payments = new Map<string, string | null>();
  const url = await served(({ url: path, headers }) => {
    const key = path === "/keys" ? randomUUID() : String(headers["idempotency-key"]);
    if (path === "/keys") payments.set(key, null);
    if (!payments.has(key)) return [400, { error: "unknown key" }];
    if (path === "/keys") return [200, { idempotencyKey: key }];
    payments.set(key, payments.get(key) ?? randomUUID());
    return [200, { paymentId: payments.get(key) }];
  });
  const entries = [
    entry("http://shop.example/keys", {}, "{}", [200, { idempotencyKey: SESSION }]),
    entry("http://shop.example/orders", { "Idempotency-Key": SESSION }, '{"amount":5}', [200, { paymentId: AFTER }]),
  ];
  const { operations } = parse(await fileFrom(entries, url));
  expect(Object.keys(operations)).toEqual(["orders"]);
  expect(operations.orders).toMatchObject({
    once: "idempotency_key",
    request: { headers: { "idempotency-key": "${idempotency_key}" } },
    setup: { idempotency_key: { request: { path: "/keys" }, value: "/idempotencyKey" } },
  });
});

/** A seat can be booked once, and a booking confirmed once. `isSeat` decides which seats exist. */
function cinema(isSeat: (seat: string) => boolean): Handler {
  const [taken, open, stored] = [new Set<string>(), new Set<string>(), new Map<unknown, Answer>()];
  return ({ url = "", headers }, body) => {
    if (url !== "/orders") return open.delete(url.split("/")[2] ?? "") ? [200, {}] : [404, {}];
    const [key, code] = [headers["idempotency-key"] ?? randomUUID(), randomUUID()];
    const { tarifa, asientos } = JSON.parse(body) as { tarifa: string; asientos: string[] };
    if (stored.has(key)) return stored.get(key) ?? [500, {}];
    if (tarifa !== "normal" || !Array.isArray(asientos) || !asientos.every(isSeat)) return [400, {}];
    if (new Set(asientos.filter((one) => !taken.has(one))).size < asientos.length) return [409, { error: "ocupado" }];
    for (const seat of asientos) taken.add(seat);
    open.add(code);
    stored.set(key, [201, { code }]);
    return [201, { code }];
  };
}

const SEATS = '{"tarifa":"normal","asientos":["A1","A2"]}';
const BOOKING = [
  entry("http://shop.example/orders", { "Idempotency-Key": BEFORE }, SEATS, [201, { code: AFTER }]),
  entry(`http://shop.example/orders/${AFTER}/confirm`, {}, "{}", [200, {}]),
];

test("the entries of a list that work once get new values that differ, and other texts stay", async () => {
  const { operations } = parse(await fileFrom(BOOKING, await served(cinema(() => true))));
  expect(operations.orders.request.body).toEqual({ tarifa: "normal", asientos: ["${operation}", "${operation}-2"] });
  expect(Object.values(operations.confirm.setup)).toMatchObject([
    { request: { body: { asientos: ["${key}", "${key}-2"] } } },
  ]);
});

test("an operation with a key that works only once does not give way to one without a key", async () => {
  const { candidates, unfinished } = await learnedFrom(BOOKING, await served(cinema((seat) => /^A[12]$/.test(seat))));
  expect(candidates.map(({ line }) => line)).toEqual(["POST /orders"]);
  expect(unfinished.map(({ reason }) => reason)).toEqual(["it needs POST /orders, which worked only once"]);
});

const KEYED_ORDER = givenCandidate(
  { method: "POST", path: "/orders", headers: { "idempotency-key": "k" }, body: '{"amount":5}' },
  null,
);

test("an action without a key whose setup stops working is left out beside an operation with a key", async () => {
  let tickets = 0;
  const url = await served(({ url: path, headers }) => {
    if (path === "/tickets") return tickets++ < 2 ? [201, { id: randomUUID() }] : [400, { error: "sold out" }];
    return [201, { id: path === "/orders" ? (headers["idempotency-key"] ?? randomUUID()) : 1 }];
  });
  const ownSetup = { ticket: { request: { method: "POST", path: "/tickets" }, value: "/id" } };
  const action = givenCandidate({ method: "POST", path: "/tickets/${ticket}/use", headers: {}, body: "" }, null);
  const file = await fileFor(url, [KEYED_ORDER, { ...action, samples: [{ ...action.samples[0], ownSetup }] }]);
  expect(Object.keys(parse(file).operations)).toEqual(["orders"]);
  expect(file).toMatch(/left out POST \/tickets.*sold out/);
});

test("only a file whose run sees no effects says that a race needs them", async () => {
  // The key is stored late, so that duplicates at the same moment all run.
  const stored = new Map<unknown, string>();
  const server = createServer(async (request, response) => {
    await text(request);
    const key = request.headers["idempotency-key"] ?? randomUUID();
    const id = stored.get(key) ?? (await sleep(20, randomUUID()));
    stored.set(key, id);
    response.writeHead(201).end(JSON.stringify({ id }));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const given = { name: "shop", place: { urls: [url.origin] }, caller: {}, own: { effects: { command: "true" } } };
  expect(await fileFor(url, [KEYED_ORDER])).toContain("got different successes. A run can report that only if");
  const seeing = await fileFor(url, [KEYED_ORDER], {}, { given });
  expect(seeing).toContain("got different successes");
  expect(seeing).not.toContain("only if it sees");
});
