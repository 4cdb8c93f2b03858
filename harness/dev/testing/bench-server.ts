/**
 * A small order API for tests of `idemproof bench`. `/orders` checks idempotency keys, and `/plain` is the baseline
 * without them.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "../../model/target/target.ts";
import { parseTarget } from "../../target-file/target-file.ts";

export interface BenchServerOptions {
  readonly name?: string;
  /** How long slow requests take. Default: 800 ms. */
  readonly slowMs?: number;
  /** The server acknowledges every n-th order, but does not execute it. */
  readonly losesEvery?: number;
  /** At order number `atOrder`, the server stops responding to all clients for `ms`. */
  readonly stalls?: { readonly atOrder: number; readonly ms: number };
  /** The server handles one order at a time, and each takes this long. */
  readonly oneByOneMs?: number;
  readonly hasBaseline?: boolean;
  /** The server closes the connection of every n-th request instead of responding. */
  readonly cutsEvery?: number;
  /** The server rejects every n-th request with a new key, after `afterMs`. */
  readonly refuses?: { readonly every: number; readonly afterMs: number; readonly status?: number };
  /** The server holds every n-th in-flight duplicate until the first request is done, and then replays the response. */
  readonly delaysConflictEvery?: number;
  /** The server writes the effect of every n-th order a second time, `afterMs` after the response. */
  readonly doubles?: { readonly every: number; readonly afterMs: number };
  /** The server ignores the `x-slow` header. */
  readonly ignoresSlow?: boolean;
}

const SLOW_MS = 800;

export class BenchServer implements AsyncDisposable {
  readonly #server: Server;
  readonly #options: BenchServerOptions;
  readonly #ledger: { readonly operation: string }[] = [];
  readonly #responses = new Map<string, { readonly text: string; answer: string | null }>();
  #orders = 0;
  #requests = 0;
  #conflicts = 0;
  #firstUses = 0;
  /** The keys that got a 400. That status is final, so no duplicate with such a key may take effect. */
  readonly #refused = new Set<string>();
  #queue: Promise<unknown> = Promise.resolve();
  #stalled: Promise<unknown> = Promise.resolve();

  private constructor(options: BenchServerOptions) {
    this.#options = options;
    this.#server = createServer((request, response) => void this.#serve(request, response));
  }

  static async start(options: BenchServerOptions = {}): Promise<BenchServer> {
    const server = new BenchServer(options);
    server.#server.listen(0, "127.0.0.1");
    await once(server.#server, "listening");
    return server;
  }

  get #slowMs(): number {
    return this.#options.slowMs ?? SLOW_MS;
  }

  /** The target file, as an object. */
  get file(): object {
    const { name = "tested", hasBaseline = true } = this.#options;
    const { port } = this.#server.address() as AddressInfo;
    return {
      name,
      urls: [`http://127.0.0.1:${port}`],
      operations: {
        create: {
          request: { method: "POST", path: "/orders", body: { amount: 1, reference: "${operation}" } },
          success: [201],
          outcome: ["/amount"],
          slow: { headers: { "x-slow": "yes" }, ms: this.#slowMs },
          ...(hasBaseline ? { baseline: { path: "/plain" } } : {}),
        },
      },
      contract: { extends: "strict", inFlight: { retryAfter: "optional" } },
      effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation" } },
    };
  }

  get target(): Target {
    return parseTarget(
      this.file,
      ".",
      (complaints) => new Error(complaints.map(({ message }) => message).join()) as never,
    );
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method !== "POST") return send(response, 200, JSON.stringify({ rows: this.#ledger }));
    let text = "";
    for await (const chunk of request.setEncoding("utf8")) text += chunk;
    await this.#stalled;
    this.#requests += 1;
    if (this.#requests % (this.#options.cutsEvery ?? Infinity) === 0) {
      request.socket.destroy();
      return;
    }
    const key = request.headers["idempotency-key"];
    if (request.url === "/plain") return send(response, 201, await this.#order(text));
    if (typeof key !== "string") return send(response, 400, "{}");
    const known = this.#responses.get(key);
    if (known !== undefined && known.text !== text) return send(response, 422, "{}");
    if (known?.answer === null) {
      this.#conflicts += 1;
      if (this.#conflicts % (this.#options.delaysConflictEvery ?? Infinity) !== 0) return send(response, 409, "{}");
      await sleep(this.#slowMs);
    }
    if (known !== undefined) return send(response, 201, known.answer ?? "", { "idempotency-replayed": "true" });
    if (this.#refused.has(key)) return send(response, 400, "{}");
    this.#firstUses += 1;
    const { refuses } = this.#options;
    if (refuses !== undefined && this.#firstUses % refuses.every === 0) {
      if (refuses.status === undefined) this.#refused.add(key);
      await sleep(refuses.afterMs);
      return send(response, refuses.status ?? 400, "{}");
    }
    const record: { text: string; answer: string | null } = { text, answer: null };
    this.#responses.set(key, record);
    if (request.headers["x-slow"] === "yes" && !this.#options.ignoresSlow) await sleep(this.#slowMs);
    record.answer = await this.#order(text);
    send(response, 201, record.answer);
  }

  async #order(text: string): Promise<string> {
    const { losesEvery, stalls, oneByOneMs, doubles } = this.#options;
    this.#orders += 1;
    const number = this.#orders;
    if (stalls?.atOrder === number) this.#stalled = sleep(stalls.ms);
    await this.#stalled;
    if (oneByOneMs !== undefined) {
      this.#queue = this.#queue.then(() => sleep(oneByOneMs));
      await this.#queue;
    }
    const isLost = losesEvery !== undefined && number % losesEvery === 0;
    const effect = { operation: (JSON.parse(text) as { reference: string }).reference };
    if (!isLost) this.#ledger.push(effect);
    if (doubles !== undefined && number % doubles.every === 0) {
      setTimeout(() => this.#ledger.push(effect), doubles.afterMs);
    }
    return JSON.stringify({ id: number });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }
}

function send(response: ServerResponse, status: number, text: string, headers: Record<string, string> = {}): void {
  response.writeHead(status, { "content-type": "application/json", ...headers });
  response.end(text);
}
