/**
 * An order API that treats keys as a provider's documentation describes. The documentation is given as rules, so one
 * server can imitate any provider, and a changed rule is a broken promise. It shows its effects at GET /ledger.
 */
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { valueAt } from "../../core/json.ts";

export interface Response {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: object;
}

/** The rules from a provider's documentation. */
export interface Page {
  /** The name of the idempotency key header, or a JSON pointer to the key in the body, such as `/variables/key`. */
  readonly header: string;
  /** Whether the key must be in quotes, as a string of an HTTP structured field. */
  readonly isQuoted?: boolean;
  /** The maximum length of a key. Longer keys are rejected. */
  readonly longest?: number;
  /** The response to a request without a key. By default, the server executes such a request. */
  readonly missing?: Response;
  /** Normalises the key before it is stored. By default, the key is stored as sent. */
  readonly storedKey?: (key: string) => string;
  /** If true, all users share one key namespace. Reusing another user's key then gets the `mismatch` response. */
  readonly refusesOtherCallers?: boolean;
  /** What a retry must have in common with the first request. By default, nothing is compared. */
  readonly compares?: "payload" | "bytes";
  /** The response if a key is reused with a different payload or route. */
  readonly mismatch?: Response;
  /** The response while the first request is in progress. Default: the duplicate waits. */
  readonly inFlight?: Response;
  /**
   * Whether a first response with this status is stored. If not, the key is freed. By default, successes are stored.
   */
  readonly keeps?: (status: number) => boolean;
  /** Builds the response to a retry from the first response. By default, the first response is replayed unchanged. */
  readonly replay?: (first: Response) => Response;
}

interface Entry {
  readonly request: string;
  readonly answer: Promise<Response>;
  isFinished: boolean;
}

export async function publishedServer(page: Page): Promise<{ readonly url: string } & AsyncDisposable> {
  const orders = new Orders(page);
  const server = createServer(async (request, response) => {
    const { method, url = "", headers } = request;
    if (method === "GET") return send(response, { status: 200, body: orders.ledger });
    send(response, await orders.receive(url, headers, await text(request)));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await once(server.close(), "close");
    },
  };
}

function send(response: ServerResponse, { status, headers, body }: Response): void {
  response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));
}

class Orders {
  readonly ledger: { readonly operation: string; readonly amount: number }[] = [];
  readonly #page: Page;
  readonly #entries = new Map<string, Entry>();

  constructor(page: Page) {
    this.#page = page;
  }

  async receive(route: string, headers: IncomingHttpHeaders, body: string): Promise<Response> {
    const { missing, longest = Infinity, storedKey = (key) => key, isQuoted = false } = this.#page;
    const { header } = this.#page;
    const sent = header.startsWith("/") ? valueAt(JSON.parse(body), header) : headers[header.toLowerCase()];
    if (typeof sent !== "string") return missing ?? this.#execute(headers, body);
    if (isQuoted && !/^"[ -~]*"$/.test(sent)) return refusal("the key is not a string");
    const key = isQuoted ? sent.slice(1, -1) : sent;
    if (key.length > longest) return refusal("the key is too long");
    if (this.#page.refusesOtherCallers) return this.#once(key, `${headers.authorization} ${route}`, headers, body);
    return this.#once(`${headers.authorization} ${storedKey(key)}`, route, headers, body);
  }

  async #once(key: string, route: string, headers: IncomingHttpHeaders, body: string): Promise<Response> {
    const { compares, mismatch, inFlight, keeps = isSuccess, replay = (first) => first } = this.#page;
    const payload = compares === "bytes" ? body : canonical(body);
    const request = compares === undefined ? "" : `${route} ${payload}`;
    const known = this.#entries.get(key);
    if (known === undefined) {
      const entry: Entry = { request, answer: this.#execute(headers, body), isFinished: false };
      this.#entries.set(key, entry);
      const answer = await entry.answer;
      entry.isFinished = true;
      if (!keeps(answer.status)) this.#entries.delete(key);
      return answer;
    }
    if (known.request !== request && mismatch !== undefined) return mismatch;
    if (!known.isFinished && inFlight !== undefined) return inFlight;
    const first = await known.answer;
    return keeps(first.status) ? replay(first) : this.#once(key, route, headers, body);
  }

  async #execute(headers: IncomingHttpHeaders, body: string): Promise<Response> {
    await sleep(Number(headers["work-ms"] ?? 1));
    const { reference, amount } = JSON.parse(body) as { reference: string; amount: number };
    if (amount < 0) return refusal("the amount is negative");
    if (headers["work-fails"] !== undefined) return { status: 500, body: { error: "out of order" } };
    this.ledger.push({ operation: reference, amount });
    return { status: 201, body: { id: this.ledger.length, reference, amount, state: "new" } };
  }
}

export function isSuccess(status: number): boolean {
  return status < 300;
}

function refusal(error: string): Response {
  return { status: 400, body: { error } };
}

/** Sorts the fields, so that bodies with the same fields give the same text. */
function canonical(body: string): string {
  const fields = JSON.parse(body) as Readonly<Record<string, unknown>>;
  return JSON.stringify(Object.entries(fields).sort(([one], [other]) => (one < other ? -1 : 1)));
}
