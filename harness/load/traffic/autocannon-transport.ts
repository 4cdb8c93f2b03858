/**
 * Sends requests with autocannon. A connection asks for its next request when it is free: it gets a retry or a duplicate
 * that waits, or else the first request of a new operation.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import autocannon from "autocannon";
import type { LoadRequest } from "../../bench/sender/load-request.ts";
import { joinPath } from "../../burst/connection.ts";
import { ResponseReader } from "../../burst/response-reader.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Replicas, Transport } from "./transport.ts";

export interface AutocannonOptions {
  readonly replicas: Replicas;
  readonly connections: number;
  readonly durationMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Must give the transport at least one request before it returns. */
  readonly startOperation: (transport: Transport) => void;
  /** Takes the requests that come when autocannon has ended. */
  readonly afterwards: Transport;
}

interface Waiting {
  readonly turn: number;
  readonly write: (replica: number) => LoadRequest;
  readonly settle: (outcome: Outcome | Promise<Outcome>) => void;
}

/** autocannon ends at its next sample. */
const SAMPLE_MS = 20;

export async function runAutocannon(options: AutocannonOptions): Promise<void> {
  const { replicas, connections, durationMs, timeoutMs, signal, startOperation, afterwards } = options;
  const queue: Waiting[] = [];
  const lanes: Lane[] = [];
  let isOver = false;
  const transport: Transport = (turn, write) =>
    isOver ? afterwards(turn, write) : new Promise((settle) => queue.push({ turn, write, settle }));
  const next = (): Waiting | undefined => {
    if (queue.length === 0) startOperation(transport);
    return queue.shift();
  };
  const settings = {
    // autocannon gives its connections these URLs in turn.
    url: replicas.map(({ url }) => url.origin) as unknown as string,
    connections,
    duration: durationMs / 1000,
    timeout: timeoutMs / 1000,
    sampleInt: SAMPLE_MS,
    setupClient: (client: autocannon.Client) => {
      const replica = replicas[lanes.length % replicas.length];
      if (replica !== undefined) lanes.push(new Lane(client, replica, next, timeoutMs));
    },
  };
  await new Promise<void>((resolve, reject) => {
    const stop = (): void => instance.stop();
    const instance = autocannon(settings, (error) => {
      signal.removeEventListener("abort", stop);
      if (error) reject(error);
      else resolve();
    });
    signal.addEventListener("abort", stop);
  });
  isOver = true;
  for (const lane of lanes) lane.settle({ kind: "indeterminate", reason: "aborted" });
  for (const { turn, write, settle } of queue) settle(Promise.resolve().then(() => afterwards(turn, write)));
}

/** What autocannon's types leave out. */
type Client = autocannon.Client & { readonly conn?: Socket };

/** One client of autocannon, with the request that it has in flight. */
class Lane {
  readonly #client: Client;
  #settle: Waiting["settle"] | null = null;
  #socket: Socket | undefined;
  #sentAt = 0;
  #refusal: string | null = null;

  constructor(client: Client, { number, url }: Replicas[number], next: () => Waiting | undefined, timeoutMs: number) {
    this.#client = client;
    const base = joinPath(url, "");
    client.addListener("connError", (error: NodeJS.ErrnoException) => {
      if (error.syscall === "connect") this.#refusal = error.code ?? error.message;
    });
    client.setRequests([
      {
        setupRequest: (request) => {
          this.#abandon(timeoutMs);
          const waiting = next();
          if (waiting === undefined) return request;
          try {
            const { method, path, headers, body } = waiting.write(number);
            this.#settle = waiting.settle;
            this.#sentAt = performance.now();
            return Object.assign(request, { method, path: base + path, headers: headersOf(headers), body });
          } catch (error) {
            waiting.settle(Promise.reject(error));
            return request;
          }
        },
        onResponse: (status: number, body: string, _: object, headers: IncomingHttpHeaders = {}) => {
          this.#socket = client.conn;
          this.settle(outcomeOf(status, body, headers));
        },
      },
    ]);
    queueMicrotask(() => {
      this.#socket = client.conn;
    });
  }

  settle(outcome: Outcome): void {
    this.#settle?.(outcome);
    this.#settle = null;
  }

  /** autocannon asks for a request without a response to the last one when it has opened another connection. */
  #abandon(timeoutMs: number): void {
    const isTimeout = performance.now() - this.#sentAt >= timeoutMs * 0.99;
    const reason = this.#refusal;
    this.settle(
      reason === null
        ? { kind: "indeterminate", reason: isTimeout ? "timeout" : "closed" }
        : { kind: "refused", reason },
    );
    this.#refusal = null;
    const { conn } = this.#client;
    // After `end`, autocannon still listens to the old connection. Its responses would count for the next request.
    if (this.#socket !== conn)
      this.#socket
        ?.removeAllListeners()
        .on("error", () => undefined)
        .destroy();
    this.#socket = conn;
  }
}

function headersOf(headers: LoadRequest["headers"]): Record<string, string> {
  if (!Array.isArray(headers)) return { ...(headers as Record<string, string>) };
  const named: Record<string, string> = {};
  for (let index = 0; index < headers.length; index += 2) named[headers[index]] = headers[index + 1];
  return named;
}

function outcomeOf(status: number, body: string, given: IncomingHttpHeaders): Outcome {
  const headers: Record<string, string> = {};
  for (const name in given) headers[name.toLowerCase()] = [given[name]].flat().join(", ");
  const reader = new ResponseReader();
  return reader.add(Buffer.from(body))
    ? reader.outcome(status, headers)
    : { kind: "indeterminate", reason: "oversized" };
}
