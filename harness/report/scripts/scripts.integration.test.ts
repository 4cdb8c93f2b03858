/** Runs scripts in a bare Node.js process, against a wallet that has one defect or none. */

import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { selfSigned } from "../../dev/testing/certificate.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { SENDER_SECRETS, SENDERS } from "../../dev/testing/webhook-senders.ts";
import { upgradedScript } from "../../history/upgrade/plans.ts";
import { actionsOf, type Exchange } from "../../http/actions/recorded-actions.ts";
import { ScriptValues } from "../../http/actions/script-values.ts";
import {
  changedRetry,
  foreignResult,
  lostUpdate,
  missingHeader,
  otherRead,
  refusedDuplicate,
  severalResults,
  twoWinners,
} from "./checks.ts";
import type { Check, ScriptPlan } from "./runtime.ts";
import { scriptOf } from "./script-text.ts";

const [PASSWORD, TOKEN] = ['se"cret-1', "recorded-token-1"];
const NOTE = "`${process.exit(9)}` */ \u2028 {{TEST_PASSWORD}}";

function sent(line: string, body = "", headers: Record<string, string> = {}, text = "", given = {}): Exchange {
  const [method = "", path = ""] = line.split(" ");
  return {
    route: line.replace(/\d+/, ":id"),
    key: headers["idempotency-key"] ?? headers["webhook-id"],
    request: { method, path, headers, body },
    response: { kind: "responded", status: 200, headers: given, body: { text, bytes: 0 } },
    storesAs: () => undefined,
    rowsWithId: () => [],
  };
}

function planOf(...lists: readonly [setup: Exchange[], requests: Exchange[], reads?: Exchange[]]): ScriptPlan {
  const isSecret = (value: string) => [PASSWORD, TOKEN].includes(value);
  const values = new ScriptValues({ isSecret, isNew: () => true, signingSecrets: SENDER_SECRETS });
  const all = lists.flatMap((list) => list ?? []);
  const written = actionsOf(all).map((action, at) => values.of({ ...(all[at] as Exchange), ...action }));
  const [setup = [], requests = [], reads = []] = lists.map((list) => written.splice(0, list?.length));
  const { secrets, keys, names } = values;
  const usual = { rounds: 2, requestsMax: 60, pauseMs: 0, urls: 1, once: [0], fields: ["/id"] };
  return { ...usual, secrets, keys, names, setup, requests, reads, steps: [[0], [0]] };
}

function recordedPlan(): ScriptPlan {
  const [authorization, user] = [`Bearer ${TOKEN}`, { email: "annabelle@example.com", password: PASSWORD }];
  const pay = (amount: number, key: string) =>
    sent("POST /wallets/1/pay", JSON.stringify({ amount, note: NOTE }), { authorization, "idempotency-key": key });
  return planOf(
    [sent("POST /wallets", JSON.stringify(user), {}, JSON.stringify({ id: 1, token: TOKEN }))],
    [pay(1, "firstkey"), pay(60, "firstkey"), pay(60, "secondkey")],
    [sent("GET /wallets/1", "", { authorization })],
  );
}

function walletWith(defect: string) {
  const wallets: { email: string; token: string; balance: number }[] = [];
  const payments = new Map<unknown, { id: string; amount: number }>();
  return async (request: IncomingMessage): Promise<readonly [number, object?]> => {
    const { email, password, amount, note } = JSON.parse((await text(request)) || "{}");
    const [wallet, key] = [wallets[Number(request.url?.split("/")[2])], request.headers["idempotency-key"]];
    if (request.url === "/wallets") {
      if (password !== PASSWORD || wallets.some((one) => one.email === email)) return [400];
      const token = randomUUID();
      return [201, { id: wallets.push({ email, token, balance: 100 }) - 1, token }];
    }
    if (!wallet || request.headers.authorization !== `Bearer ${wallet.token}`) return [401];
    if (request.method === "GET")
      return [200, { balance: wallet.balance, noise: Math.random(), pages: Math.ceil(payments.size / 2) }];
    const known = defect === "ignores keys" ? undefined : payments.get(key);
    if (note !== NOTE || ((!known || defect === "checks funds first") && wallet.balance < amount)) return [400];
    if (known && defect === "is behind a rate limit") return [503];
    if (known) return known.amount === amount || defect === "ignores payloads" ? [201, known] : [422];
    const { balance } = wallet;
    if (["races for funds", "loses updates"].includes(defect)) await sleep(300);
    wallet.balance = (defect === "loses updates" ? balance : wallet.balance) - amount;
    const payment = { id: randomUUID(), amount, balance: wallet.balance };
    payments.set(key, payment);
    return [201, payment];
  };
}

async function runScript(
  defect: string,
  checks: readonly Check[],
  plan: Partial<ScriptPlan> = {},
  password = PASSWORD,
) {
  const handle = walletWith(defect);
  const server = createServer(async (request, response) => {
    const [status, body = {}] = await handle(request);
    response.writeHead(status).end(JSON.stringify(body));
  });
  return outputOf(server, { ...recordedPlan(), ...plan }, checks, { TEST_PASSWORD: password });
}

async function outputOf(
  given: Server,
  plan: ScriptPlan,
  checks: readonly Check[],
  env = {},
  scheme = "http",
  flags: readonly string[] = [],
) {
  await using server = given.listen(0, "127.0.0.1");
  await once(server, "listening");
  const source = scriptOf({ failure: NOTE, plan, checks }).text;
  expect(source).not.toMatch(/cret-|recorded-token-1/);
  const words = ["--input-type=module", "-", `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`];
  return await new Promise<string>((resolve) => {
    execFile(process.execPath, [...words, ...flags], { env }, (error, out, err) =>
      resolve(`${error?.code ?? 0} ${out}${err}`),
    ).stdin?.end(source);
  });
}

test.each([
  ["ignores keys", "several results", severalResults, [[0], [0]]],
  ["ignores keys", "changed by -2", otherRead, [[0], [0]]],
  ["ignores payloads", "result of the first", foreignResult, [[0], [1]]],
  ["checks funds first", "its retry", changedRetry, [[1], [1]]],
  ["races for funds", "succeeded at once", twoWinners, [[1, 2]]],
])("a script fails a service that %s with '%s', and passes its repair", async (defect, words, check, steps) => {
  expect(await runScript(defect, [check], { steps })).toMatch(new RegExp(`^1 .*FAIL: .*${words}`, "s"));
  expect(await runScript("", [check], { steps })).toMatch(/^0 .*PASS/s);
});

test("a script fails a replay only for a header that it lacks", async () => {
  const run = (header: string) => runScript("", [missingHeader], { wrong: { step: 1, status: 201, header } });
  expect(await run("idempotent-replayed")).toMatch(/^1 .*lacks the header/s);
  expect(await run("date")).toMatch(/^0 /);
});

test("a script that cannot see the harm does not pass", async () => {
  expect(await runScript("ignores keys", [])).toMatch(/^3 .*UNDECIDED/s);
});

test("a script stops at a missing secret, a refused setup, and its limit of requests", async () => {
  expect(await runScript("", [severalResults], {}, "")).toMatch(/^2 .*variables TEST_PASSWORD/s);
  expect(await runScript("", [severalResults], {}, "wrong")).toMatch(/^2 .*POST \/wallets got 400/s);
  expect(await runScript("", [severalResults], { requestsMax: 3 })).toMatch(/^2 .*limit of 3 requests/s);
});

test("a script sees a lost update in two responses, and not in a field that only echoes the request", async () => {
  const run = (defect: string, column: string) =>
    runScript(defect, [lostUpdate], { steps: [[0, 2]], fields: [column], rounds: 1 });
  expect(await run("loses updates", "balance")).toMatch(/^1 .*missed the other/s);
  expect(await run("", "balance")).toMatch(/^0 /);
  expect(await run("loses updates", "amount")).toMatch(/^3 /);
});

test("a round with a 503 neither passes nor fails", async () => {
  const output = await runScript("is behind a rate limit", [severalResults, changedRetry, otherRead]);
  expect(output).toMatch(/^3 .*refused with 503/s);
});

test("a script takes values from a header, a cookie, a form, a redirect, and a 64-bit id", async () => {
  const recording = (run: number) => [
    sent("POST /carts", "", {}, `{"id":900719925474099${run}1}`, { "shop-token": `token-of-${run}` }),
    sent("POST /orders", "", {}, `<input type="hidden" name="csrf" value="a&#43;bcdefg${run}">`, {
      "content-type": "text/html",
      "set-cookie": `sid=s%3Aabcdef${run}; Path=/`,
      location: `/orders/${run}`,
    }),
    sent(`POST /orders/${run}/pay`, `csrf=a%2Bbcdefg${run}&cart=900719925474099${run}1&amount=1&item=a+mug`, {
      "content-type": "application/x-www-form-urlencoded",
      authorization: `Bearer token-of-${run}`,
      cookie: `lang=en; sid=s%3Aabcdef${run}`,
    }),
  ];
  const received: object[] = [];
  const server = createServer(async (request, response) => {
    const { headers, body } = recording(7)[received.length]?.response ?? {};
    received.push({ method: request.method, path: request.url, headers: request.headers, body: await text(request) });
    response.writeHead(200, headers).end(body?.text);
  });
  await outputOf(server, { ...planOf(recording(1).slice(0, 2), recording(1).slice(2)), steps: [[0]], rounds: 1 }, []);
  expect(received).toMatchObject(recording(7).map(({ request }) => request));
});

/** Accepts a webhook at the path with its sender's name, if all its signatures are right for the current time. */
function receiver(): Server {
  return createServer(async (request, response) => {
    const { headers, url = "" } = request;
    const [time = ""] =
      /\b(?!1700000000)\d{10}\b/.exec(`${headers["webhook-timestamp"] ?? headers["stripe-signature"]}`) ?? [];
    const id = String(headers["webhook-id"] ?? headers["x-github-delivery"]);
    const right = SENDERS[url.slice(1) as keyof typeof SENDERS](await text(request), id, time);
    response
      .writeHead(Object.entries(right).every(([name, value]) => headers[name] === value) ? 200 : 401)
      .end('{"id":1}');
  });
}

test("a script signs for three senders, with one variable for each secret", async () => {
  const body = JSON.stringify({ id: randomUUID() });
  const hooks = Object.entries(SENDERS).map(([name, sign]) =>
    sent(`POST /${name}`, body, sign(body, "msg_1", "1700000000")),
  );
  const plan = planOf(hooks.slice(0, 2), hooks.slice(2));
  const env = Object.fromEntries(["", "_2", "_3", "_4"].map((end, at) => [`SIGNING_SECRET${end}`, SENDER_SECRETS[at]]));
  expect(await outputOf(receiver(), plan, [severalResults], env)).toMatch(/^0 /);
  expect(await outputOf(receiver(), plan, [severalResults])).toMatch(/^2 .*SIGNING_SECRET_4 signs POST \/Standard/s);
});

test("the requests in a history of an earlier release still save and sign", async () => {
  const received: string[] = [];
  const server = createServer((request, response) => {
    received.push(`${request.url} ${request.headers["x-signature"]}`);
    response.setHeader("set-cookie", "sid=7").end();
  });
  const hmac = { hash: "sha256", prefix: "", encoding: "hex" } as const;
  const setup = [{ method: "POST", path: "/", headers: {}, saves: { saved1: "cookie/sid" } }];
  const requests = [{ method: "POST", path: "/{{saved1}}", headers: { "x-signature": "sha256={{signature}}" }, hmac }];
  await outputOf(server, upgradedScript({ ...planOf([], []), setup, requests }), [], {
    SIGNING_SECRET: SENDER_SECRETS[0],
  });
  expect(received[1]).toBe(`/7 ${SENDERS.GitHub("", "")["x-hub-signature-256"]}`);
});

test("a script takes an authority and a client certificate from variables, and names them if they are missing", async () => {
  using certificate = selfSigned();
  const { key, cert, certPath } = certificate;
  const run = (env: object) => {
    const server = createTlsServer({ key, cert, ca: cert, requestCert: true }, (_, response) =>
      response.end('{"id":1}'),
    );
    return outputOf(server, planOf([], [sent("POST /orders")]), [severalResults], env, "https");
  };
  const SCRIPT_KEY = join(await temporaryFiles({ "key.pem": key }), "key.pem");
  expect(await run({ SCRIPT_CACERT: certPath, SCRIPT_CERT: certPath, SCRIPT_KEY })).toMatch(/^0 /);
  expect(await run({ SCRIPT_CACERT: certPath })).toMatch(/^2 .*set SCRIPT_CERT(?!.*seed data)/s);
});

test.each([
  ["fails if both get the last item", 2, /^1 .*seed data allows fewer/s],
  ["passes if only one gets it, and says that it had one round", 1, /^0 .*restore the seed data.*the one round/s],
  ["is undecided far from the limit", 99, /^3 /],
])("a script with two rivals for a seeded stock %s", async (_, accepted, output) => {
  let count = 0;
  const server = createServer((_request, response) => response.writeHead(++count > accepted ? 409 : 201).end());
  const plan = { ...planOf([], [sent("POST /ann"), sent("POST /ben")]), steps: [[0, 1]] };
  expect(await outputOf(server, plan, [twoWinners])).toMatch(output);
});

test.each([
  ["a final refusal", '{"code":4001}', /^1 .*final refusal/s],
  ["another code", '{"code":4090}', /^0 /],
])("a script reads %s inside a 200", async (_, second, output) => {
  let count = 0;
  const server = createServer((_request, response) => response.end(count++ % 2 === 0 ? '{"code":0}' : second));
  const envelope = [{ pointer: "/code", successes: ["0"] }];
  const wrong = { status: 200, text: '{"code":4001}' };
  const plan = { ...planOf([], [sent("POST /captures")]), steps: [[0, 0]], envelope, wrong };
  expect(await outputOf(server, plan, [refusedDuplicate])).toMatch(output);
});

test("a script varies a text in a unique column, whatever its field is called", () => {
  const knowledge = { isSecret: () => false, isNew: () => true, signingSecrets: [] };
  const values = new ScriptValues({ ...knowledge, isUnique: (value) => value === "ana" });
  const { body } = values.of({ ...sent("POST /carteiras", '{"dono":"ana","moeda":"real"}'), uses: [], takes: [] });
  expect(body).toBe('{"dono":"{{name1}}","moeda":"real"}');
});

test("a script sends the Referer with its own URL, and keeps the Origin of another site", async () => {
  const received: object[] = [];
  const server = createServer(({ headers: { host, origin, referer } }, response) => {
    received.push({ origin, referer: referer?.replace(`${host}`, "HOST") });
    response.end();
  });
  const headers = { host: "127.0.0.1:1", origin: "https://shop.test", referer: "http://127.0.0.1:1/basket/" };
  await outputOf(server, planOf([], [sent("POST /orders", "", headers)]), []);
  expect(received[0]).toEqual({ origin: "https://shop.test", referer: "http://HOST/basket/" });
});

test("a key that is ignored only under load shows with the other traffic, or with --burst", async () => {
  const run = (connections: number, more: Partial<ScriptPlan>, ...flags: readonly string[]) => {
    let inUse = 0;
    const server = createServer(async ({ headers }, response) => {
      const id = ++inUse > connections ? randomUUID() : headers["idempotency-key"];
      await sleep(300);
      inUse -= 1;
      response.end(JSON.stringify({ id }));
    });
    const plan = { ...planOf([], [sent("POST /orders", "{}", { "idempotency-key": "firstkey" })]), ...more };
    return outputOf(server, plan, [severalResults], {}, "http", flags);
  };
  const beside = { others: 12, cleanSteps: [[0], [0]] };
  const race = { steps: [[0, 0]], burst: { steps: [Array<number>(12).fill(0)], rounds: 2, requestsMax: 24 } };
  expect(await run(5, beside)).toMatch(/^1 /);
  expect(await run(5, beside, "--clean")).toMatch(/^0 /);
  expect(await run(99, beside)).toMatch(/^0 /);
  expect(await run(5, race)).toMatch(/^0 .*add --burst/s);
  expect(await run(5, race, "--burst")).toMatch(/^1 /);
});
