/**
 * A processor for tests: a real HTTP server that keeps its charges in memory. It honours keys and responds to status
 * queries. A test can make it misbehave in the next calls for a reference.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

/** `before` and `after`: whether the charge is already recorded when the processor fails or stops responding. */
export type Behaviour =
  | "decline"
  | "fail-before"
  | "fail-after"
  | "stall-before"
  | "stall-after"
  | "reset-after"
  | "half-an-answer";

interface Charge {
  readonly id: string;
  readonly status: "succeeded" | "declined";
  readonly amount: string;
  readonly currency: string;
  readonly reference: string;
}

interface Call {
  readonly kind: "charge" | "query";
  readonly key: string;
  /** Null for a query, which has none. */
  readonly reference: string | null;
}

export class Processor implements AsyncDisposable {
  readonly url: string;
  #server: Server;
  readonly #charges = new Map<string, { readonly body: string; readonly charge: Charge }>();
  readonly #behaviours = new Map<string, Behaviour[]>();
  readonly #calls: Call[] = [];
  /** The processor responds to status queries with a 5xx. */
  refusesQueries = false;

  private constructor(server: Server) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    this.#listen();
  }

  static async start(): Promise<Processor> {
    return new Processor(await listening(0));
  }

  /** How to treat the next calls for the reference, in order. Later calls succeed. */
  tell(reference: string, ...behaviours: Behaviour[]): void {
    this.#behaviours.set(reference, behaviours);
  }

  chargesOf(reference: string): Charge[] {
    return [...this.#charges.values()].map(({ charge }) => charge).filter((charge) => charge.reference === reference);
  }

  /** All calls and queries with a key that was used to charge this reference, in order. */
  callsFor(reference: string): Call["kind"][] {
    const keys = this.#calls.filter((call) => call.reference === reference).map(({ key }) => key);
    return this.#calls.filter(({ key }) => keys.includes(key)).map(({ kind }) => kind);
  }

  /** Refuses connections until `resume`. */
  async stop(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }

  async resume(): Promise<void> {
    this.#server = await listening(Number(new URL(this.url).port));
    this.#listen();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#server.listening) await this.stop();
  }

  #listen(): void {
    this.#server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      void this.#answer(request, response);
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === "GET") {
      this.#query(new URL(request.url ?? "", this.url).searchParams.get("key") ?? "", response);
    } else this.#charge(String(request.headers["idempotency-key"]), await text(request), response);
  }

  #query(key: string, response: ServerResponse): void {
    this.#calls.push({ kind: "query", key, reference: null });
    const known = this.#charges.get(key);
    if (this.refusesQueries) send(response, 503, {});
    else send(response, known === undefined ? 404 : 200, known?.charge ?? {});
  }

  #charge(key: string, body: string, response: ServerResponse): void {
    const { reference, amount, currency } = JSON.parse(body);
    this.#calls.push({ kind: "charge", key, reference });
    const behaviour = this.#behaviours.get(reference)?.shift();
    if (behaviour === "stall-before") return;
    const known = this.#charges.get(key);
    if (behaviour === "fail-before") send(response, 503, {});
    else if (known !== undefined && known.body !== body) send(response, 422, {});
    else {
      const status = behaviour === "decline" ? "declined" : "succeeded";
      const charge = known?.charge ?? { id: `ch_${randomUUID()}`, status, amount, currency, reference };
      this.#charges.set(key, { body, charge });
      answer(response, charge, behaviour);
    }
  }
}

function answer(response: ServerResponse, charge: Charge, behaviour: Behaviour | undefined): void {
  switch (behaviour) {
    case "stall-after":
      break;
    case "fail-after":
      send(response, 500, {});
      break;
    case "reset-after":
      response.destroy();
      break;
    case "half-an-answer":
      response.writeHead(201, { "content-length": "1000" }).write("{");
      break;
    default:
      send(response, charge.status === "declined" ? 402 : 201, charge);
  }
}

async function listening(port: number): Promise<Server> {
  const server = createServer();
  await once(server.listen(port, "127.0.0.1"), "listening");
  return server;
}

function send(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}
