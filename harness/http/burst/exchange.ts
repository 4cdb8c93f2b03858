/**
 * An "exchange" is one request on its own connection, from connecting until the outcome. Single requests and bursts
 * share this code, and differ only in when the last bytes are sent.
 */

import { type ClientRequest, request as httpRequest, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Barrier } from "../../model/run/event.ts";
import { connectTimeoutOf } from "../../model/run/shed-load.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { additionsFor } from "./access.ts";
import { BarrierSocket } from "./barrier-socket.ts";
import { CONNECT_MS, connectTo, joinPath } from "./connection.ts";
import { outcomeOfError, truncatedBy } from "./lost-response.ts";
import { ResponseReader, responseHeaders } from "./response-reader.ts";
import { Settlement } from "./settlement.ts";

/** In the headers of a recorded request, this stands for the address of the replica that gets the request. */
export const OWN_HOST = "replica.invalid";

export interface Exchange {
  /** Resolves when all but the last bytes of the request are sent, or when the request has ended. Never rejects. */
  readonly atBarrier: Promise<void>;
  /** Sends the rest of the request and starts the timeout. */
  release(): void;
  /** Sends one more byte to keep the target active, without completing the request. */
  wake(): void;
  /** The first half of `release`, which only writes. A burst calls it on all exchanges before it starts any timeout. */
  sendRest(): void;
  /** Starts the response timeout. `release` calls `sendRest` and then this method. */
  startTimeout(): void;
  /** Closes the connection like a client that no longer wants the response. */
  abort(): void;
  readonly outcome: Promise<Outcome>;
}

export interface ExchangeOptions {
  readonly barrier: Barrier;
  /** The time limit from the release to the end of the response. */
  readonly timeoutMs: number;
  /**
   * The size limit up to which the whole response is kept. By default, only the part that the history records is kept.
   */
  readonly bytesMax?: number;
}

/** Opens a connection and sends the request up to its barrier. Neither throws nor rejects. */
export function openExchange(base: URL, request: HttpRequest, options: ExchangeOptions): Exchange {
  const connection = connectTo(base);
  const socket = new BarrierSocket(connection);
  const settlement = new Settlement(() => connection.destroy());
  const sent = send(base, request, socket);
  const opening = open(base, connection, settlement);
  if ("error" in sent) settlement.settle({ kind: "refused", reason: sent.error.message });
  else receive(sent.client, opening, settlement, new ResponseReader(options.bytesMax, request.exact !== undefined));
  return exchangeOf(settlement, options, {
    atBarrier:
      "error" in sent ? Promise.resolve() : untilAtBarrier(sent.client, opening, socket, options.barrier, settlement),
    wake: () => socket.wake(),
    sendRest: () => socket.release(),
  });
}

/**
 * Builds an `Exchange` from the protocol-specific functions in `own`, adding the methods that HTTP/1.1 and HTTP/2
 * share.
 */
export function exchangeOf(
  settlement: Settlement,
  { timeoutMs }: Pick<ExchangeOptions, "timeoutMs">,
  own: Pick<Exchange, "atBarrier" | "wake" | "sendRest">,
): Exchange {
  const startTimeout = () => settlement.startTimeout(timeoutMs);
  return {
    ...own,
    startTimeout,
    release: () => {
      own.sendRest();
      startTimeout();
    },
    abort: () => settlement.settle({ kind: "indeterminate", reason: "aborted" }),
    outcome: settlement.outcome,
  };
}

interface Opening {
  readonly done: Promise<void>;
  readonly isDone: () => boolean;
}

/** Waits for the connection to open. If that times out, the outcome is `refused`. */
function open(base: URL, connection: Socket, settlement: Settlement): Opening {
  let isDone = false;
  const limit = setTimeout(() => {
    settlement.settle({ kind: "refused", reason: connectTimeoutOf(CONNECT_MS) });
  }, CONNECT_MS);
  connection.once("close", () => clearTimeout(limit));
  const done = new Promise<void>((resolve) => {
    connection.once(base.protocol === "https:" ? "secureConnect" : "connect", () => {
      isDone = true;
      clearTimeout(limit);
      resolve();
    });
  });
  return { done, isDone: () => isDone };
}

/** Fills in `OWN_HOST` in a flat list of header names and values. */
export function withOwnHost(headers: readonly string[], host: string): readonly string[] {
  return headers.map((text) => text.replaceAll(OWN_HOST, host));
}

/** Returns an error if the request cannot be written, for example because a header has a line break. */
function send(
  base: URL,
  request: HttpRequest,
  socket: BarrierSocket,
): { readonly client: ClientRequest } | { readonly error: Error } {
  const { exact } = request;
  const body = exact?.body ?? Buffer.from(request.body);
  const added = additionsFor(base);
  try {
    const client = httpRequest({
      createConnection: () => socket,
      host: base.hostname,
      port: base.port,
      // Without it, the header Host would name port 80 for every URL that has no port.
      defaultPort: base.protocol === "https:" ? 443 : 80,
      method: request.method,
      path: added.prefix + joinPath(base, request.path),
      // Send `keep-alive`, although Idemproof closes the connection itself. With `close`, a target may respond to the
      // headers alone and close at once. The unread rest of the request then causes a reset, and the response is lost.
      headers: exact
        ? [...withOwnHost(exact.headers, request.headers["host"] ?? base.host), "Connection", "keep-alive"]
        : {
            connection: "keep-alive",
            ...added.headers,
            ...request.headers,
            ...(body.length > 0 ? { "content-length": body.length } : {}),
          },
    });
    return { client: client.end(body) };
  } catch (error) {
    return { error: error instanceof Error ? error : new Error(String(error)) };
  }
}

function receive(client: ClientRequest, opening: Opening, settlement: Settlement, reader: ResponseReader): void {
  let hasResponse = false;
  let failure: NodeJS.ErrnoException | null = null;
  client.on("response", (response) => {
    hasResponse = true;
    void readResponse(response, reader, () => failure).then((outcome) => settlement.settle(outcome));
  });
  // Report an error here only if no response has begun. Otherwise `readResponse` sets the outcome.
  client.on("error", (error: NodeJS.ErrnoException) => {
    failure = error;
    if (!hasResponse) settlement.settle(outcomeOfError(error, opening.isDone()));
  });
  client.on("close", () => {
    if (!hasResponse) settlement.settle(outcomeOfError(new Error("closed"), opening.isDone()));
  });
}

async function readResponse(
  response: IncomingMessage,
  reader: ResponseReader,
  failure: () => NodeJS.ErrnoException | null,
): Promise<Outcome> {
  try {
    for await (const chunk of response) {
      if (!reader.add(chunk as Buffer)) return { kind: "indeterminate", reason: "oversized" };
    }
  } catch {
    return truncatedBy(failure());
  }
  if (!response.complete) return truncatedBy(failure());
  return reader.outcome(response.statusCode ?? 0, responseHeaders(response.headers));
}

async function untilAtBarrier(
  client: ClientRequest,
  opening: Opening,
  socket: BarrierSocket,
  barrier: Barrier,
  settlement: Settlement,
): Promise<void> {
  const written = new Promise<void>((resolve) => client.once("finish", resolve));
  const atBarrier = Promise.all([opening.done, written]).then(() => socket.sendUpTo(barrier));
  // Ignore the error here, because the outcome reports it too.
  await Promise.race([atBarrier, settlement.outcome]).catch(() => undefined);
}
