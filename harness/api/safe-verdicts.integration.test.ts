/** With default settings, a correct service passes, each harm fails, and a run that sees no effect is inconclusive. */

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { load, run, type Target } from "./index.ts";

interface Style {
  /** The status of a replay, and that of a used key with another payload. */
  readonly replays?: number;
  readonly refuses?: number;
  /** The part of the request that the service forgets to compare, or to put into the scope of its keys. */
  readonly ignores?: "currency" | "user";
  readonly runsOtherPayload?: true;
  readonly doubles?: true;
}

async function shop({ replays = 200, refuses = 400, ignores, runsOtherPayload, doubles }: Style): Promise<Target> {
  const orders: object[] = [];
  const keys = new Map<string, { payload: string; order: object }>();
  const server = createServer(async (request, response) => {
    const send = (status: number, body: object) => response.writeHead(status).end(JSON.stringify(body));
    if (request.method === "GET") return send(200, orders);
    const body = (await json(request)) as { amount: number; currency: string };
    const payload = String([body.amount, ignores !== "currency" && body.currency]);
    const { authorization, "idempotency-key": sent } = request.headers;
    const key = String([sent, ignores !== "user" && authorization, runsOtherPayload && payload]);
    const first = keys.get(key);
    if (first && first.payload !== payload) return send(refuses, { error: "another payload" });
    const order = { id: `order-${orders.length}`, ...body };
    if (!first || doubles) orders.push(order);
    if (first) return send(replays, replays < 400 ? first.order : { error: "duplicate" });
    keys.set(key, { payload, order });
    return send(201, order);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const body = { amount: 1999, currency: "eur", reference: "${operation}" };
  return {
    name: "shop",
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    callers: {
      ann: { headers: { authorization: "token-of-ann" } },
      bob: { headers: { authorization: "token-of-bob" } },
    },
    operations: { order: { request: { path: "/orders", body }, outcome: { "/currency": "usd", "/amount": 5 } } },
    effects: { http: "GET /orders", columns: { operation: "/reference" } },
    size: "small",
  };
}

const ONLY = ["retry-after-answer", "each-field-changed", "same-key-other-caller"];
const ran = async (target: Target) => run(target, { quick: true, only: ONLY, cwd: await temporaryFiles({}) });

async function loaded(target: Target) {
  const size = { rate: 30, durationMs: 1_000, latenessMs: 60_000, mix: { retries: 30, mismatches: 30 } };
  return load(target, { ...size, cwd: await temporaryFiles({}) });
}

test.for<Style>([
  { replays: 208, refuses: 500 },
  { replays: 409, runsOtherPayload: true },
])("without a contract, a service passes with statuses of its own: %o", async (style) => {
  const { passed, reasons, fit } = await ran(await shop(style));
  expect({ passed, reasons, harms: fit?.harms }).toEqual({ passed: true, reasons: [], harms: [] });
});

test.for<[Style, string]>([
  [{ ignores: "currency" }, "wrong-answer"],
  [{ ignores: "user" }, "wrong-answer"],
  [{ doubles: true }, "twice"],
])("without a contract, harm fails: %o", async ([style, harm]) => {
  const { verdict, fit } = await ran(await shop(style));
  expect([verdict, fit?.harms]).toEqual(["fail", [harm]]);
});

test("without a contract, a load fails a replay for another payload, but not its execution", async () => {
  expect((await loaded(await shop({ ignores: "currency" }))).violations).toMatchObject([{ harm: "wrong-answer" }]);
  expect(await loaded(await shop({ runsOtherPayload: true }))).toMatchObject({ result: "pass", reasons: [] });
});

test("a run and a load that see no effect are inconclusive, and name both ways out", async () => {
  const { effects: _, ...blind } = await shop({ doubles: true });
  const reasons = [expect.stringMatching(/add `effects`.*tables\.undecided: warn/)];
  const report = await ran(blind);
  expect(report).toMatchObject({ verdict: "inconclusive", passed: false, reasons });
  expect(await readFile(join(report.reportDir, "junit.xml"), "utf8")).toContain("<error");
  expect(await loaded(blind)).toMatchObject({ result: "inconclusive", reasons });
});
