/** A correct order API that stores idempotency keys in memory. Each test supplies the side effects as callbacks. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { parseJson } from "../../core/json.ts";

export interface ShopRequest {
  readonly id: number;
  readonly path: string;
  readonly key: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface Shop {
  /** Executes a request. It may return the body of the response. */
  readonly execute?: (request: ShopRequest) => Promise<object | undefined>;
  readonly onRetry?: (request: ShopRequest) => Promise<unknown>;
  readonly ignoresKeys?: boolean;
  /** The server responds with 202, and reports the job as done at the second poll. */
  readonly finishesLater?: boolean;
}

export interface RunningShop extends AsyncDisposable {
  readonly url: string;
  /** The method and path of each received request, such as `POST /orders`. */
  readonly received: readonly string[];
}

type Response = readonly [status: number, body: object, headers?: Readonly<Record<string, string>>];

export async function shopServer(shop: Shop = {}): Promise<RunningShop> {
  const received: string[] = [];
  const known = new Map<string, { readonly meaning: string; readonly answer: Promise<Response> }>();
  const responseTo = async (message: IncomingMessage): Promise<Response> => {
    const line = `${message.method} ${message.url}`;
    const state = received.includes(line) ? "settled" : "running";
    const request = await requestIn(message, received.push(line));
    if (message.method === "GET") return [200, { state }];
    if (Number(request.fields["amount"]) <= 0)
      return [400, { error: `no amount\n\u001b[31m${message.headers.authorization}` }];
    if (shop.ignoresKeys || request.key === "") return executed(shop, request);
    const meaning = JSON.stringify([request.path, Object.entries(request.fields).sort()]);
    const before = known.get(request.key);
    const entry = before ?? { meaning, answer: executed(shop, request) };
    known.set(request.key, entry);
    if (before !== undefined) await shop.onRetry?.(request);
    return entry.meaning === meaning ? entry.answer : [422, { error: "another request" }];
  };
  const server = createServer(async (message, response) => {
    const [status, body, headers] = await responseTo(message);
    response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

/** Drops the field `trace`, so that it does not count as part of the payload. */
async function requestIn(message: IncomingMessage, id: number): Promise<ShopRequest> {
  const body = await text(message);
  const all = message.headers["content-type"]?.includes("urlencoded")
    ? Object.fromEntries(new URLSearchParams(body))
    : parseJson(body);
  const {
    idempotency_key: key = message.headers["idempotency-key"] ?? "",
    trace: _,
    ...fields
  } = (all ?? {}) as ShopRequest["fields"];
  return { id, path: message.url ?? "", key: String(key), fields };
}

async function executed({ execute, finishesLater }: Shop, request: ShopRequest): Promise<Response> {
  const { id, fields } = request;
  try {
    const body = (await execute?.(request)) ?? { id, amount: fields["amount"] };
    return finishesLater ? [202, body, { location: `/jobs/${id}` }] : [201, body];
  } catch (error) {
    return [400, { error: String(error) }];
  }
}
