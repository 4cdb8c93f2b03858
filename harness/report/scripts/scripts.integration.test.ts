/** Runs scripts in a bare Node.js process, against a wallet that has one defect or none. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { ScriptValues } from "../../journeys/record/script/script-values.ts";
import { changedRetry, foreignResult, missingHeader, otherRead, severalResults, twoWinners } from "./checks.ts";
import type { Check, ScriptPlan } from "./runtime.ts";
import { scriptOf } from "./script-text.ts";

const [PASSWORD, TOKEN] = ['se"cret-1', "recorded-token"];
const NOTE = "`${process.exit(9)}` */ \u2028 {{TEST_PASSWORD}}";

function recordedPlan(): ScriptPlan {
  const isSecret = (value: string) => [PASSWORD, TOKEN].includes(value);
  const values = new ScriptValues({ isSecret, isNew: () => true, signingKeys: [] });
  const sent = (route: string, body?: object, key?: string) => {
    const [method = "", path = ""] = route.replace(":id", "1").split(" ");
    const headers = {
      ...(route.includes(":id") && { authorization: `Bearer ${TOKEN}` }),
      ...(key && { "idempotency-key": key }),
    };
    const response = {
      kind: "responded",
      status: 201,
      headers: {},
      body: { text: JSON.stringify({ id: 1, token: TOKEN }), bytes: 0 },
    } as const;
    return { route, key, response, request: { method, path, headers, body: body ? JSON.stringify(body) : "" } };
  };
  const setup = [values.ofSetup(sent("POST /wallets", { email: "annabelle@example.com", password: PASSWORD }))];
  const pay = (amount: number, key: string) => values.of(sent("POST /wallets/:id/pay", { amount, note: NOTE }, key));
  const requests = [pay(1, "firstkey"), pay(60, "firstkey"), pay(60, "secondkey")];
  const reads = [values.of(sent("GET /wallets/:id"))];
  const { secrets, keys, names } = values;
  const bounds = { rounds: 2, requestsMax: 60, pauseMs: 0, urls: 1 };
  return {
    secrets,
    keys,
    names,
    setup,
    requests,
    reads,
    ...bounds,
    steps: [[0], [0]],
    once: [0],
    fields: ["/id"],
    query: ["select 1;"],
  };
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
    if (known) return known.amount === amount || defect === "ignores payloads" ? [201, known] : [422];
    if (defect === "races for funds") await sleep(300);
    const payment = { id: randomUUID(), amount };
    wallet.balance -= amount;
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
  await using server = createServer(async (request, response) => {
    const [status, body = {}] = await handle(request);
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const script = scriptOf(NOTE, { ...recordedPlan(), ...plan }, checks);
  const source = "text" in script ? script.text : "";
  expect(source).not.toMatch(/cret-1|recorded-token/);
  const words = ["--input-type=module", "-", `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  return await new Promise<string>((resolve) => {
    const options = { env: { TEST_PASSWORD: password } };
    execFile(process.execPath, words, options, (error, out, err) =>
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

test("a script that cannot see the harm prints the query, and does not pass", async () => {
  expect(await runScript("ignores keys", [])).toMatch(/^3 .*select 1;/s);
});

test("a script stops at a missing secret, a refused setup, and its limit of requests", async () => {
  expect(await runScript("", [severalResults], {}, "")).toMatch(/^2 .*variables TEST_PASSWORD/s);
  expect(await runScript("", [severalResults], {}, "wrong")).toMatch(/^2 .*POST \/wallets got 400/s);
  expect(await runScript("", [severalResults], { requestsMax: 3 })).toMatch(/^2 .*limit of 3 requests/s);
});
