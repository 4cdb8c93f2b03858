/**
 * The proxy at which a test is recorded. It keeps the exact bytes of each request, and lets one request pass at a time,
 * so that tests which run in parallel get a checkpoint before each.
 */
import { once } from "node:events";
import {
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from "node:http";
import { type AddressInfo, connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { Failure, messageOf } from "../../core/fail.ts";
import { exactRequest, pairsOf } from "../../http/actions/request/exact-request.ts";
import { OWN_HOST, withOwnHost } from "../../http/burst/exchange.ts";
import { RESPONSE_BYTES_MAX, ResponseReader, responseHeaders } from "../../http/burst/response-reader.ts";
import { sendOnce } from "../../http/burst/send-once.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { RecordingLimits } from "./recording-limits.ts";

/** Headers that apply to a single connection, and that a proxy must not forward (RFC 9110 section 7.6.1). */
const HOP_BY_HOP = /^(connection|keep-alive|transfer-encoding|expect|upgrade|http2-settings|te|proxy-.*)$/i;
/** The next request may start after this time, so that a long-polling request does not block all others. */
const TURN_MS = 20_000;
const HOST_CHECK_MS = 5_000;
/** The headers that name the recorder. They change together, because CSRF checks compare them. */
const NAMES_HOST = /^(host|origin|referer)$/i;
/** How a guard against DNS rebinding refuses a request, before any handler runs. */
const HOST_REFUSAL = {
  statuses: [400, 403, 421],
  text: /\b(invalid|untrusted|disallowed) ?(http_)?host\b|\bhost header\b/i,
};
const THIS_MACHINE = /^(localhost|[\w.-]+\.localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;
/** Request headers that allow a cached or compressed response, in which ids and tokens could not be read. */
const HIDES_VALUES = /^(accept-encoding|if-none-match|if-modified-since)$/i;

/**
 * `linking` records traffic, perhaps from a browser, to trace ids between requests.
 * Requests then run concurrently, with uncompressed responses.
 */
type Purpose = "checkpoints" | "linking";
/** Receives each response with its raw headers. The body is empty if it was too large to buffer. */
type OnResponse = (status: number, headers: readonly string[], body: Buffer) => void;

/** Wraps the forwarding of one request, for example in checkpoints. `send` resolves to null for a stream or a timeout. */
export type Around = (
  request: HttpRequest,
  send: (onResponse?: OnResponse) => Promise<Outcome | null>,
) => Promise<void>;

export class Recorder implements AsyncDisposable {
  /** When a request last came or ended, by `performance.now()`. */
  activeAt = performance.now();
  hasUpgrades = false;
  /** The size limits of the recording. Once one is exceeded, every request gets a 413. */
  readonly limits = new RecordingLimits();
  readonly #server: Server;
  readonly #service: URL;
  readonly #around: Around;
  readonly #isLinking: boolean;
  readonly #tunnels = new Set<Duplex>();
  #line: Promise<void> = Promise.resolve();
  #needsOwnHost = false;

  private constructor(service: URL, around: Around, purpose: Purpose) {
    this.#isLinking = purpose === "linking";
    this.#service = service;
    this.#around = around;
    this.#server = createServer({ keepAliveTimeout: 0 }, (incoming, response) => void this.#take(incoming, response));
  }

  /** Starts the recording proxy. Port 0 chooses a free port. */
  static async open(service: URL, port: number, around: Around, purpose: Purpose = "checkpoints"): Promise<Recorder> {
    const recorder = new Recorder(service, around, purpose);
    await once(recorder.#server.listen(port, "127.0.0.1"), "listening").catch((error: unknown) => {
      const fix = "stop what listens there, or name another port with --record-port or the journey's `port`";
      throw new Failure("usage", `the recorder cannot listen (${messageOf(error)}): ${fix}`, { cause: error });
    });
    return recorder;
  }

  get url(): URL {
    return new URL(`http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`);
  }

  /**
   * Checks that the service accepts the recorder's address in `Host`, which makes links in responses lead back here. If
   * it refuses a health check with that address but not with its own, all requests get its own address instead.
   */
  async checkHost(ready = "GET /"): Promise<void> {
    const [method = "", path = ""] = ready.split(" ");
    const statusWith = async ({ host }: URL): Promise<number> => {
      const options = { timeoutMs: HOST_CHECK_MS, signal: new AbortController().signal };
      const outcome = await sendOnce(this.#service, { method, path, headers: { host }, body: "" }, options);
      // A lost response or a rate limit says nothing about the header.
      return outcome.kind === "responded" && outcome.status !== 429 ? outcome.status : 0;
    };
    const status = await statusWith(this.url);
    this.#needsOwnHost = status >= 300 && ![0, status].includes(await statusWith(this.#service));
  }

  /** Resolves when the requests so far are recorded. */
  drained(): Promise<void> {
    return this.#line;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    for (const tunnel of this.#tunnels) tunnel.destroy();
    await once(this.#server, "close");
  }

  async #take(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "GET", url = "/" } = incoming;
    // Reject requests for other hosts, which arrive if a client uses the recorder as its general HTTP proxy.
    if (this.#isLinking && !(url.startsWith("/") && THIS_MACHINE.test(incoming.headers.host ?? "localhost")))
      return void response.writeHead(421).end(`this proxy serves only the service, at ${this.url.origin}\n`);
    this.activeAt = performance.now();
    if (/websocket/i.test(incoming.headers.upgrade ?? "")) return this.#tunnel(incoming);
    // Reading fails if the client has disconnected, and then no response is needed.
    const body = await this.#bodyOf(incoming).catch(() => null);
    if (body === null) return;
    if (body === "refused")
      return void response
        .writeHead(413, { connection: "close" })
        .end(`Idemproof: the client ${this.limits.refusal}\n`);
    const isForwarded = (name: string) => !HOP_BY_HOP.test(name) && !(this.#isLinking && HIDES_VALUES.test(name));
    const received = () =>
      exactRequest(
        method,
        url,
        this.#headersOf(incoming).filter(([name]) => isForwarded(name)),
        body,
      );
    const request = received();
    // The health check may be exempt from the service's check of `Host`. The recording keeps only the accepted request.
    const useOwnHost = (): void => {
      this.#needsOwnHost = true;
      Object.assign(request, received());
    };
    const onHostRefusal = this.#needsOwnHost ? undefined : useOwnHost;
    let release = (): void => undefined;
    const recorded = new Promise<void>((resolve) => {
      release = resolve;
    });
    const turn = this.#isLinking ? Promise.resolve() : this.#line;
    this.#line = turn.then(() =>
      this.#around(request, (onResponse) => this.#forward(request, response, recorded, onResponse, onHostRefusal)),
    );
    // On an error, only close the connection. `drained()` rethrows the error.
    await this.#line.then(release, () => response.destroy());
    this.activeAt = performance.now();
  }

  #headersOf({ rawHeaders }: IncomingMessage): ReturnType<typeof pairsOf> {
    if (!this.#needsOwnHost) return pairsOf(rawHeaders);
    const recorder = new RegExp(`(127\\.0\\.0\\.1|localhost):${this.url.port}\\b`);
    return pairsOf(rawHeaders).map(([name, value]) => [
      name,
      NAMES_HOST.test(name) ? value.replace(recorder, OWN_HOST) : value,
    ]);
  }

  async #bodyOf(incoming: IncomingMessage): Promise<Buffer | "refused"> {
    const { method = "GET", url = "/" } = incoming;
    const { limits } = this;
    const length = Number(incoming.headers["content-length"] ?? 0);
    if (!limits.admitsRequest() || !limits.admitsBody(method, url, length, length)) return "refused";
    const [whole, chunks] = [Buffer.allocUnsafeSlow(length), [] as Buffer[]];
    let bytes = 0;
    for await (const chunk of incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      this.activeAt = performance.now();
      if (length > 0) chunk.copy(whole, bytes);
      else if (limits.admitsBody(method, url, bytes + chunk.length, chunk.length)) chunks.push(chunk);
      else return "refused";
      bytes += chunk.length;
    }
    return length > 0 ? whole : Buffer.concat(chunks);
  }

  /**
   * Forwards a request.
   * If the service refuses its `Host`, `onHostRefusal` changes the request, which is then sent once more.
   * The response is held until the checkpoint is taken, so that the test's next writes stay out of the checkpoint.
   */
  #forward(
    request: HttpRequest,
    response: ServerResponse,
    recorded: Promise<void>,
    onResponse?: OnResponse,
    onHostRefusal?: () => void,
  ): Promise<Outcome | null> {
    const { method, path, exact } = request;
    const { host, hostname, port } = this.#service;
    const ownPort = this.url.port;
    return new Promise((resolve) => {
      setTimeout(resolve, TURN_MS, null).unref();
      const lose = (): void => {
        resolve({ kind: "indeterminate", reason: "closed" });
        response.destroy();
      };
      const receive = async (answer: IncomingMessage): Promise<void> => {
        const status = answer.statusCode ?? 0;
        const headers = pairsOf(answer.rawHeaders)
          .filter(([name]) => !HOP_BY_HOP.test(name))
          .flatMap(([name, value]) => [
            name,
            /^location$/i.test(name) ? value.replace(`:${port}`, `:${ownPort}`) : value,
          ]);
        if (method === "GET" && /event-stream/.test(answer.headers["content-type"] ?? "")) {
          response.writeHead(status, headers).flushHeaders();
          pipeline(answer, response, () => undefined);
          return resolve(null);
        }
        const reader = new ResponseReader(undefined, true);
        const begun = (): ServerResponse => (response.headersSent ? response : response.writeHead(status, headers));
        const held = await passLargeBody(answer, reader, begun);
        const isRefused = HOST_REFUSAL.statuses.includes(status) && HOST_REFUSAL.text.test(String(held));
        if (onHostRefusal && isRefused && !response.headersSent) {
          onHostRefusal();
          return resolve(this.#forward(request, response, recorded, onResponse));
        }
        onResponse?.(status, headers, response.headersSent ? Buffer.alloc(0) : held);
        resolve(reader.outcome(status, responseHeaders(answer.headers)));
        await recorded;
        begun().end(held);
      };
      httpRequest({ hostname, port, method, path, headers: withOwnHost(exact?.headers ?? [], host), agent: false })
        .on("response", (answer) => void receive(answer).catch(lose))
        .on("error", lose)
        .end(exact?.body);
    });
  }

  /** Passes a WebSocket connection through without recording its messages. */
  #tunnel(incoming: IncomingMessage): void {
    const { socket, method, url } = incoming;
    const service = connect(Number(this.#service.port), this.#service.hostname);
    const lines = this.#headersOf(incoming).map((pair) => withOwnHost(pair, this.#service.host).join(": "));
    this.hasUpgrades = true;
    this.#tunnels.add(service);
    // Take over the socket by hand, because an `upgrade` listener would also capture plain requests that offer HTTP/2.
    socket.removeAllListeners("data");
    service.write([`${method} ${url} HTTP/1.1`, ...lines, "", ""].join("\r\n"));
    pipeline(socket, service, socket, () => undefined);
  }
}

/** Streams a large response to the client, and returns the unsent rest: the last chunk, or all of a small body. */
async function passLargeBody(
  answer: IncomingMessage,
  reader: ResponseReader,
  begun: () => ServerResponse,
): Promise<Buffer> {
  const held: Buffer[] = [];
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    reader.add(chunk);
    if (reader.bytes > RESPONSE_BYTES_MAX) await written(begun(), Buffer.concat(held.splice(0)));
    held.push(chunk);
  }
  return Buffer.concat(held);
}

/** Writes bytes with backpressure. Also resolves if the client disconnects. */
function written(response: ServerResponse, bytes: Buffer): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      response.off("drain", end).off("close", end);
      resolve();
    };
    if (response.destroyed || response.write(bytes)) resolve();
    else response.on("drain", end).on("close", end);
  });
}
