/**
 * Sends requests over HTTP/2 without an upgrade ("prior knowledge"). A burst's requests to one replica share a
 * connection, so one TCP segment carries the last bytes of all.
 */

import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from "node:http2";
import { connectTimeoutOf } from "../../model/run/shed-load.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { USER_AGENT } from "./access.ts";
import { CONNECT_MS, connectTo, joinPath } from "./connection.ts";
import { type Exchange, type ExchangeOptions, exchangeOf } from "./exchange.ts";
import { lossOf, malformed } from "./lost-response.ts";
import { ResponseReader, responseHeaders } from "./response-reader.ts";
import { Settlement } from "./settlement.ts";
import { withTimeLimit } from "./time-limit.ts";

/** HTTP/2 forbids these headers (RFC 9113 section 8.2.2). */
const CONNECTION_HEADERS = new Set(["connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade"]);

export class Http2Connection implements Disposable {
  readonly #session: ClientHttp2Session;
  readonly #base: URL;
  readonly #limit: NodeJS.Timeout;
  #isConnected = false;
  #failure: NodeJS.ErrnoException | null = null;
  /** Settles when the settings of the target have arrived, or the connection has failed. */
  readonly #greeted: Promise<void>;
  #streams = 0;

  constructor(base: URL) {
    this.#base = base;
    const createConnection = () => connectTo(base, undefined, "h2");
    this.#session = connect(base, base.protocol === "https:" ? { createConnection } : {});
    this.#limit = setTimeout(() => {
      this.#session.destroy(new Error(connectTimeoutOf(CONNECT_MS)));
    }, CONNECT_MS);
    this.#session.on("connect", () => {
      this.#isConnected = true;
      clearTimeout(this.#limit);
    });
    this.#session.on("error", (error) => {
      this.#failure = error;
    });
    this.#greeted = new Promise((resolve) => {
      this.#session.once("remoteSettings", () => resolve());
      this.#session.once("close", () => resolve());
    });
  }

  /**
   * How many requests the target takes at once on one connection, according to its settings so far. It refuses streams
   * beyond that (RFC 9113 section 5.1.2).
   */
  async streamsMax(waitMs: number): Promise<number> {
    await withTimeLimit(this.#greeted, waitMs);
    return this.#session.destroyed ? Infinity : (this.#session.remoteSettings.maxConcurrentStreams ?? Infinity);
  }

  get hasEnded(): boolean {
    return this.#session.destroyed;
  }

  /** The number of requests that were opened on this connection. */
  get streams(): number {
    return this.#streams;
  }

  /**
   * Resolves after a round trip, so that everything that was written before has reached the target. False when the
   * connection failed. Has no time limit.
   */
  async settle(): Promise<boolean> {
    if (this.#session.destroyed) return false;
    return new Promise((resolve) => {
      this.#session.once("close", () => resolve(false));
      const ping = (): void => {
        // Node may report "connect" for a session that was destroyed while it connected.
        const isSent = !this.#session.destroyed && this.#session.ping((error) => resolve(error === null));
        if (!isSent) resolve(false);
      };
      if (this.#session.connecting) this.#session.once("connect", ping);
      else ping();
    });
  }

  /**
   * Opens a stream and sends all of the request except its last byte. Errors are reported as the outcome, never thrown.
   */
  open(request: HttpRequest, options: ExchangeOptions): Exchange {
    const body = Buffer.from(request.body);
    const opened = this.#open(request, body.length);
    const stream = "stream" in opened ? opened.stream : null;
    const settlement = new Settlement(() => {
      if (stream !== null && !stream.destroyed) stream.close(constants.NGHTTP2_CANCEL);
    });
    if ("error" in opened) settlement.settle({ kind: "refused", reason: opened.error.message });
    else this.#receive(opened.stream, settlement, options.bytesMax);
    if (body.length > 1) stream?.write(body.subarray(0, -1));
    return exchangeOf(settlement, options, {
      atBarrier: Promise.resolve(),
      // HTTP/2 needs no extra bytes to keep the target active, because a single TCP segment completes all requests.
      wake: () => undefined,
      sendRest: () => void stream?.end(body.subarray(-1)),
    });
  }

  /** Returns an error if the request cannot be sent, for example because a header has a line break. */
  #open(request: HttpRequest, bytes: number): { readonly stream: ClientHttp2Stream } | { readonly error: Error } {
    const headers = Object.entries(request.headers)
      .filter(([name]) => !CONNECTION_HEADERS.has(name.toLowerCase()))
      // HTTP/2 uses `:authority` instead of `host` (RFC 9113 section 8.3.1).
      .map(([name, value]) => [name.toLowerCase() === "host" ? ":authority" : name, value]);
    this.#streams += 1;
    try {
      const stream = this.#session.request(
        {
          ...(headers.every(([name]) => name?.toLowerCase() !== "user-agent") && USER_AGENT),
          ...Object.fromEntries(headers),
          ...(bytes > 0 ? { "content-length": String(bytes) } : {}),
          ":method": request.method,
          ":path": joinPath(this.#base, request.path),
        },
        // Node ends a GET or DELETE at once by default. The request would then be complete before the release.
        { endStream: false },
      );
      return { stream };
    } catch (error) {
      return { error: error instanceof Error ? error : new Error(String(error)) };
    }
  }

  #receive(stream: ClientHttp2Stream, settlement: Settlement, bytesMax: number | undefined): void {
    let hasResponse = false;
    stream.on("response", (headers) => {
      hasResponse = true;
      void readResponse(stream, headers, bytesMax).then((outcome) => settlement.settle(outcome));
    });
    // Report a loss here only if no response has begun; otherwise `readResponse` sets the outcome. Prefer the stream's
    // error, which comes before the session's.
    const lose = (error: Error | null): void => {
      if (!hasResponse) settlement.settle(this.#lost(stream, causeOf(error) ?? this.#failure));
    };
    stream.on("error", lose);
    stream.on("close", () => lose(null));
  }

  #lost(stream: ClientHttp2Stream, error: NodeJS.ErrnoException | null): Outcome {
    if (!this.#isConnected) return { kind: "refused", reason: error?.code ?? error?.message ?? "closed" };
    if (error?.code === "ERR_HTTP2_ERROR") return malformed(error);
    // `REFUSED_STREAM` guarantees that the target has not processed the request (RFC 9113 section 8.7).
    if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM) return { kind: "refused", reason: "REFUSED_STREAM" };
    // A stream that ends while its connection stays open was reset.
    const reason = !this.#session.closed ? "reset" : error === null ? "closed" : lossOf(error);
    return { kind: "indeterminate", reason, detail: `HTTP/2 error code ${stream.rstCode}` };
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#limit);
    this.#session.destroy();
  }
}

/**
 * Unwraps a stream's error. If the connection failed while the stream waited for it, the connection's error is in
 * `cause`.
 */
function causeOf(error: Error | null): NodeJS.ErrnoException | null {
  return error?.cause instanceof Error ? error.cause : error;
}

async function readResponse(
  stream: ClientHttp2Stream,
  headers: IncomingHttpHeaders,
  bytesMax: number | undefined,
): Promise<Outcome> {
  const reader = new ResponseReader(bytesMax);
  try {
    for await (const chunk of stream) {
      if (!reader.add(chunk as Buffer)) return { kind: "indeterminate", reason: "oversized" };
    }
  } catch {
    return { kind: "indeterminate", reason: "truncated" };
  }
  if (!isWhole(stream, headers, reader.bytes)) return { kind: "indeterminate", reason: "truncated" };
  return reader.outcome(Number(headers[":status"]), responseHeaders(headers));
}

/**
 * `node:http2` ends a body without an error even when the stream was cancelled or the connection closed. Only the error
 * code differs. A reset with code 0 looks like a regular end, so the body must also have the length that the headers
 * announce.
 */
function isWhole(stream: ClientHttp2Stream, headers: IncomingHttpHeaders, bytes: number): boolean {
  if (stream.rstCode !== constants.NGHTTP2_NO_ERROR) return false;
  const length = headers["content-length"];
  return length === undefined || Number(length) === bytes;
}
