/**
 * Simulates a provider's sandbox on loopback, with a rate limit, other clients, a paged list, and no database access.
 */

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { parseJson } from "../../core/json.ts";
import { PAGINGS, type Reply } from "./pagings.ts";

export const SANDBOX_TOKEN = "sk_sandbox_4eC39HqLyjWDarjt";

export interface SandboxOptions {
  readonly paging?: keyof typeof PAGINGS;
  readonly isOldestFirst?: boolean;
  readonly oldRows?: number;
  readonly lagMs?: number;
  readonly latencyMs?: number;
  /** After every second object, another client creates an equal one. */
  readonly hasOthers?: boolean;
  /** Objects have no free-text field. */
  readonly hasNoText?: boolean;
  /** The rate limit per second. It uses a token bucket if `bucket` gives a size, and a fixed window otherwise. */
  readonly limit?: number;
  readonly bucket?: number;
  /** The status of the rate limit. Default: 429. */
  readonly limitStatus?: number;
  /** Changes each success. `isReplay`: its key had a response before. */
  readonly respond?: (body: object, isReplay: boolean) => Reply;
  readonly retryAfter?: string;
  /** The HTTP status for a duplicate that arrives while the first request is in progress. Default: 409. */
  readonly conflict?: number;
  /**
   * The bug to simulate. With `race` or `always`, a duplicate creates a second object, but gets the first request's
   * response.
   */
  readonly defect?: "race" | "always" | "loses" | "stores-429";
  /** The URL origin to use in pagination links. By default, the sandbox uses its own origin. */
  readonly linksTo?: string;
}

export async function startSandbox(options: SandboxOptions = {}) {
  const { paging = "link", oldRows = 0, lagMs = 0, latencyMs = 20, defect, conflict = 409 } = options;
  const rowOf = (fields: Readonly<Record<string, unknown>>, at: number) => ({
    id: `pay_${randomUUID()}`,
    amount: Number(fields["amount"]),
    currency: fields["currency"],
    ...(!options.hasNoText && { memo: fields["memo"] ?? null }),
    at,
  });
  const usual = { amount: 1999, currency: "usd" };
  const rows = Array.from({ length: oldRows }, () => rowOf(usual, 0));
  const keys = new Map<string, { readonly print: string; reply?: Reply }>();
  const refusedKeys = new Set<string>();
  const truth = { requests: 0, throttled: 0, created: [] as string[] };
  const isAllowed = limiter(options);

  const create = async (key: string, fields: Readonly<Record<string, unknown>>): Promise<Reply> => {
    if (!Number.isInteger(Number(fields["amount"]))) return { status: 400, body: { error: "invalid" } };
    const print = JSON.stringify(Object.entries(fields).sort());
    const known = keys.get(key);
    const mayRun = !known || defect === "always" || (defect === "race" && !known.reply);
    const record = known ?? { print };
    keys.set(key, record);
    await sleep(latencyMs);
    if (mayRun) {
      const row = rowOf(fields, Date.now());
      const count = truth.created.push(row.id);
      if (defect !== "loses" || count % 8 !== 0) rows.push(row);
      if (options.hasOthers && count % 2 === 0) rows.push(rowOf(usual, Date.now()));
      record.reply ??= { status: 201, body: row };
    }
    if (record.print !== print || !record.reply) return { status: 422, body: { error: "key reused" } };
    return options.respond?.(Object(record.reply.body), known !== undefined) ?? record.reply;
  };

  const replyTo = async (request: IncomingMessage): Promise<Reply> => {
    const body = await text(request);
    const key = String(request.headers["idempotency-key"] ?? randomUUID());
    truth.requests += 1;
    if (request.headers.authorization !== `Bearer ${SANDBOX_TOKEN}`) return { status: 401, body: {} };
    if (refusedKeys.has(key) || !isAllowed()) {
      truth.throttled += 1;
      if (defect === "stores-429") refusedKeys.add(key);
      return {
        status: options.limitStatus ?? 429,
        body: {},
        headers: options.retryAfter ? { "retry-after": options.retryAfter } : {},
      };
    }
    if (request.method === "GET") {
      await sleep(options.latencyMs ?? 0);
      const shown = rows.filter(({ at }) => at <= Date.now() - lagMs);
      const address = new URL(request.url ?? "/", options.linksTo ?? url);
      return PAGINGS[paging](options.isOldestFirst ? shown : shown.toReversed(), address);
    }
    const isInFlight = keys.has(key) && !keys.get(key)?.reply;
    if (isInFlight && defect !== "race" && defect !== "always") return { status: conflict, body: {} };
    const isForm = request.headers["content-type"]?.includes("form");
    return create(key, isForm ? Object.fromEntries(new URLSearchParams(body)) : Object(parseJson(body)));
  };

  const server = createServer((request, response) => {
    replyTo(request).then(
      ({ status = 200, headers, body }) =>
        response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body)),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, truth, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

function limiter({ limit, bucket }: SandboxOptions): () => boolean {
  if (limit === undefined) return () => true;
  let [tokens, lastAt] = [0, 0];
  return () => {
    const now = Date.now() / 1000;
    if (bucket !== undefined) tokens = Math.min(bucket, tokens + (now - lastAt) * limit);
    else if (Math.floor(now) > Math.floor(lastAt)) tokens = limit;
    lastAt = now;
    if (tokens < 1) return false;
    tokens -= 1;
    return true;
  };
}
