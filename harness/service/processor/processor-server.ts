/**
 * The HTTP server for mocks. It passes each complete request to an `Api` function, and sends the response or breaks the
 * connection as that function decides.
 */

import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { TlsOptions } from "node:tls";
import { messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";

/** A call usually has a few hundred bytes, but a client may also upload a document. */
export const BODY_BYTES_MAX = 16 * 1024 * 1024;
/** Longer than any client's wait between retries, so that a client never hits a closed idle connection. */
const KEEP_ALIVE_MS = 120_000;

export interface Incoming {
  readonly method: string;
  readonly path: string;
  /** The query string with its question mark, or empty. */
  readonly query: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  /** Aborted when the caller no longer waits for the response. */
  readonly left: AbortSignal;
}

export interface Reply {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: string | Buffer;
  /** If set, the server closes the connection after half of the body. */
  readonly isTruncated?: true;
}

/**
 * What a mock does with a request: it responds, leaves the connection open without a response (`none`), closes it, or
 * resets it.
 */
export type Reaction = Reply | "none" | "close" | "reset";

/** Handles a request. A thrown error becomes a 400 response. */
export type Api = (request: Incoming) => Promise<Reaction>;

export function processorServer(api: Api, tls?: TlsOptions): Server {
  const server = tls === undefined ? createServer() : createTlsServer(tls);
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  return server.on("request", (request: IncomingMessage, response: ServerResponse) => {
    void incomingOf(request, response)
      .then(api)
      .then((reaction) => carryOut(reaction, response))
      .catch((error: unknown) => carryOut(jsonReply(400, { error: messageOf(error) }), response));
  });
}

export function jsonReply(status: number, body: unknown): Reply {
  return { status, headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
}

async function incomingOf(request: IncomingMessage, response: ServerResponse): Promise<Incoming> {
  const left = new AbortController();
  response.once("close", () => response.writableEnded || left.abort());
  const body = await wholeBody(request);
  if (body === null) throw tooLong();
  const { method = "GET", url = "/", headers } = request;
  const [path = "/"] = url.split("?", 1);
  return { method, path, query: url.slice(path.length), headers, body, left: left.signal };
}

let hasWarned = false;

export function tooLong(): Error {
  const found = `more than ${BODY_BYTES_MAX} bytes`;
  if (!hasWarned)
    warn(`a call to a mock had ${found}. Idemproof refuses such calls and does not judge them: use smaller test data`);
  hasWarned = true;
  return new Error(`the body has ${found}`);
}

/** Returns null if the body is too long. */
export async function wholeBody(message: AsyncIterable<Buffer>): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message) {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  return bytes > BODY_BYTES_MAX ? null : Buffer.concat(chunks);
}

function carryOut(reaction: Reaction, response: ServerResponse): void {
  const { socket } = response;
  if (reaction === "none") return;
  // Node.js cannot reset a TLS connection, so that is closed instead.
  if (reaction === "reset" && socket !== null && !("encrypted" in socket)) socket.resetAndDestroy();
  else if (typeof reaction === "string" || response.headersSent) response.destroy();
  else send(reaction, response);
}

function send({ status, headers, body, isTruncated }: Reply, response: ServerResponse): void {
  const bytes = Buffer.from(body);
  response.writeHead(status, { "content-length": bytes.length, ...headers });
  if (!isTruncated) response.end(bytes);
  else if (bytes.length === 0) response.destroy();
  else response.write(bytes.subarray(0, bytes.length >> 1), () => response.destroy());
}
