/** A proxy on loopback that records what passes through it. It connects only to the service, whatever a request names. */
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { Failure, messageOf } from "../../core/fail.ts";
import { headersOf, type Pairs, type Recorded, recorded } from "./recorded.ts";
import { uploadsIn } from "./uploads.ts";

const REQUESTS_MAX = 5_000;
/** A larger body passes through, and is not kept. */
const BODY_BYTES_MAX = 1024 * 1024;
const THIS_MACHINE = /^(localhost|[\w.-]+\.localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;

export class RecordingProxy implements AsyncDisposable {
  readonly #server: Server;
  readonly #service: URL;
  /** In the order in which they began. Null: it has not ended. */
  readonly #all: (Recorded | null)[] = [];
  #lastMs = performance.now();

  private constructor(service: URL) {
    this.#service = service;
    this.#server = createServer((incoming, response) => this.#forward(incoming, response));
  }

  /** `port`: 0 for any. */
  static async open(service: URL, port: number): Promise<RecordingProxy> {
    const proxy = new RecordingProxy(service);
    await once(proxy.#server.listen(port, "127.0.0.1"), "listening").catch((error: unknown) => {
      const fix = "stop what listens there, or name another port with --record-port";
      throw new Failure("usage", `the recording proxy cannot listen (${messageOf(error)}): ${fix}`, { cause: error });
    });
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Since the last request began. */
  get silentMs(): number {
    return performance.now() - this.#lastMs;
  }

  get requests(): readonly Recorded[] {
    return this.#all.filter((one) => one !== null);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, "close");
  }

  #forward(incoming: IncomingMessage, response: ServerResponse): void {
    const { method = "GET", url: path = "/" } = incoming;
    // A client that takes this for its HTTP proxy also sends what is meant for other hosts.
    if (!path.startsWith("/") || !THIS_MACHINE.test(incoming.headers.host ?? "localhost")) {
      response.writeHead(421).end(`this proxy serves only the service, at ${this.url}\n`);
      return;
    }
    this.#lastMs = performance.now();
    const index = this.#all.length < REQUESTS_MAX ? this.#all.push(null) - 1 : null;
    // A cached or a compressed response would not show its values.
    const { "accept-encoding": _, "if-none-match": __, "if-modified-since": ___, ...headers } = incoming.headers;
    const { hostname, port } = this.#service;
    const sent = bodyOf(incoming);
    const outgoing = request({ hostname, port, method, path, headers, agent: false }, (answer) => {
      const status = answer.statusCode ?? 0;
      const body = bodyOf(answer);
      answer.on("end", () => {
        const reply = { status, headers: headersOf(pairsOf(answer)), body: String(body() ?? "") };
        const problem = sent() === null ? `its body has more than ${BODY_BYTES_MAX} bytes` : undefined;
        if (index !== null)
          this.#all[index] = recorded({
            method,
            url: path,
            headers: pairsOf(incoming),
            body: String(sent() ?? ""),
            uploads: problem ? undefined : uploadsIn(sent() ?? Buffer.of(), headers["content-type"]),
            reply,
            problem,
          });
      });
      pipeline(answer, response.writeHead(status, answer.rawHeaders), () => undefined);
    });
    outgoing.on("error", (error) => {
      if (response.headersSent) response.destroy();
      else response.writeHead(502).end(`the service gave no response: ${error.message}\n`);
    });
    response.on("close", () => outgoing.destroy());
    incoming.pipe(outgoing);
  }
}

/** What has arrived so far. Null: it is too large. */
function bodyOf(message: IncomingMessage): () => Buffer | null {
  const chunks: Buffer[] = [];
  let bytes = 0;
  message.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  });
  return () => (bytes > BODY_BYTES_MAX ? null : Buffer.concat(chunks));
}

function pairsOf({ rawHeaders }: IncomingMessage): Pairs {
  return rawHeaders.flatMap((name, index) => (index % 2 === 0 ? [[name, rawHeaders[index + 1] ?? ""] as const] : []));
}
