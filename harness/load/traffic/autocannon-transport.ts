/**
 * Sends requests over the connections of autocannon. A connection takes its next request when it is free: a retry or a
 * duplicate that waits, or else the first request of a new operation.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import autocannon from "autocannon";
import type { Outcome } from "../../model/target/operation.ts";
import type { LoadRequest } from "../sender/load-request.ts";
import { Sender } from "../sender/sender.ts";
import { socketsOf } from "./autocannon-sockets.ts";
import type { Replicas, Transport } from "./transport.ts";
import { WriteBatches } from "./write-batches.ts";

export interface AutocannonOptions {
  readonly replicas: Replicas;
  readonly connections: number;
  readonly durationMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /**
   * Must pass the first request of a new operation to the transport before it returns. Otherwise the connection stays
   * idle.
   */
  readonly startOperation: (transport: Transport) => void;
  /** The transport for requests that are sent after autocannon has stopped. */
  readonly afterwards: Transport;
}

interface Waiting {
  readonly turn: number;
  readonly write: (replica: number) => LoadRequest;
  readonly settle: (outcome: Outcome | Promise<Outcome>) => void;
}

/** A short interval, because autocannon stops only at its next sample. */
const SAMPLE_MS = 20;
/** autocannon's own timeout, which must never fire. The sender handles request timeouts. */
const NEVER_SECONDS = 7 * 24 * 3600;

export async function runAutocannon(options: AutocannonOptions): Promise<void> {
  const { replicas, connections, durationMs, timeoutMs, signal } = options;
  const queue = new RequestQueue(options);
  let count = 0;
  const settings = {
    // autocannon gives its connections these URLs in turn.
    url: replicas.map(({ url }) => url.origin) as unknown as string,
    connections,
    duration: durationMs / 1000,
    timeout: NEVER_SECONDS,
    sampleInt: SAMPLE_MS,
    skipAggregateResult: true,
    setupClient: (client: autocannon.Client) => {
      const replica = replicas[count++ % replicas.length];
      if (replica !== undefined) keepBusy(client, replica, queue, timeoutMs);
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
}

/** Sends one request after another, until autocannon ends the client. */
function keepBusy(client: autocannon.Client, replica: Replicas[number], queue: RequestQueue, timeoutMs: number): void {
  const sender = new Sender(timeoutMs, socketsOf(client, sendAll));
  let inFlight: Waiting | undefined;
  (client as NodeJS.EventEmitter).on("done", () => {
    queue.end();
    inFlight?.settle({ kind: "indeterminate", reason: "aborted" });
    sender[Symbol.dispose]();
  });

  async function sendAll(): Promise<void> {
    for (let waiting = queue.take(); waiting !== undefined; waiting = queue.take()) {
      inFlight = waiting;
      let outcome: Outcome | null = null;
      try {
        outcome = await sender.send(replica.url, waiting.write(replica.number));
        waiting.settle(outcome);
      } catch (error) {
        waiting.settle(Promise.reject(error));
      }
      // Yields to the event loop after a failure. A request can fail without any I/O, and timers must still run.
      await (outcome?.kind === "responded" ? queue.batches.join() : nextTurn());
    }
  }
}

/** The requests that wait for a free connection. */
class RequestQueue {
  readonly batches = new WriteBatches();
  #isOver = false;
  readonly #options: AutocannonOptions;
  readonly #requests: Waiting[] = [];

  constructor(options: AutocannonOptions) {
    this.#options = options;
  }

  readonly #transport: Transport = (turn, write) =>
    this.#isOver
      ? this.#options.afterwards(turn, write)
      : new Promise((settle) => this.#requests.push({ turn, write, settle }));

  take(): Waiting | undefined {
    if (this.#requests.length === 0 && !this.#isOver) this.#options.startOperation(this.#transport);
    return this.#requests.shift();
  }

  end(): void {
    this.#isOver = true;
    for (const { turn, write, settle } of this.#requests.splice(0))
      settle(Promise.resolve().then(() => this.#options.afterwards(turn, write)));
  }
}
