/**
 * Sends a burst of requests. Each request has a barrier, which holds back its last bytes. When every request waits at
 * its barrier, all are released in one tick.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Barrier } from "../../model/run/event.ts";
import type { HttpRequest, Micros, Outcome } from "../../model/target/operation.ts";
import { WAKE_BYTES } from "./barrier-socket.ts";
import { type ClientAbort, ClientAborts } from "./client-aborts.ts";
import { type Exchange, type ExchangeOptions, openExchange } from "./exchange.ts";
import { Http2Connections } from "./http2-connections.ts";
import { urlOf } from "./replica-url.ts";
import { withTimeLimit } from "./time-limit.ts";

/**
 * Limits for the pause before a burst is released. The target needs time to accept the connections and read the
 * headers, or the requests would arrive further apart. Its progress is not visible, but its work is similar to
 * Idemproof's. So the pause equals the time that Idemproof needed to open the connections.
 */
const SETTLE_MS = 3;
const SETTLE_MS_EACH = 0.2;
const SETTLE_MS_MAX = 100;
/**
 * The pause between the single bytes that keep the target active. It lets the target read one byte from each
 * connection.
 */
const WAKE_PAUSE_MS = 1;
/**
 * How long Idemproof sleeps after releasing a burst. On a busy machine it shares a CPU with the target, so its work
 * would delay the later requests.
 */
const YIELD_MS = 2;
/** The longest wait for all requests to be ready for release, in case the target does not accept the connections. */
const BARRIER_MS = 6_000;

export interface BurstRequest extends ClientAbort {
  readonly replica: number;
  readonly request: HttpRequest;
  /** An alternative URL for the replica, such as that of a proxy. */
  readonly url?: URL;
  /** Opens a custom exchange for anything that is not an HTTP request, such as a message. */
  readonly open?: (options: ExchangeOptions) => Exchange;
}

export interface BurstOptions {
  readonly barrier: Barrier;
  readonly timeoutMs: number;
  readonly urls: readonly URL[];
  readonly http2Urls: readonly URL[];
  readonly now: () => Micros;
  /** Aborted when the run must stop. The clients then close their connections. */
  readonly signal?: AbortSignal;
}

export interface Completion {
  readonly releasedAt: Micros;
  readonly completedAt: Micros;
  readonly outcome: Outcome;
}

/** Calls `onCompleted` once for each request, as it completes. Closes every connection, also after an error. */
export async function burst(
  requests: readonly BurstRequest[],
  options: BurstOptions,
  onCompleted: (index: number, completion: Completion) => void,
): Promise<readonly Completion[]> {
  using connections = new Http2Connections(options.http2Urls);
  if (options.barrier === "http2") await connections.connect(requests.map(({ replica }) => replica));
  const openedAt = performance.now();
  const exchanges = requests.map((request) => open(request, options, connections));
  const abortAll = (): void => {
    for (const exchange of exchanges) exchange.abort();
  };
  const stop = (): void => {
    abortAll();
    // Also close the HTTP/2 connections, because one that waits for a round trip would block the burst.
    connections[Symbol.dispose]();
  };
  options.signal?.addEventListener("abort", stop);
  if (options.signal?.aborted) stop();
  using aborts = new ClientAborts();
  try {
    await untilAllWait(exchanges, connections);
    if (options.barrier !== "none") {
      await sleep(settleMs(exchanges.length, performance.now() - openedAt));
      // HTTP/2 needs no `keepAwake`, because a single TCP segment completes all requests.
      if (options.barrier !== "http2" && exchanges.length > 1) await keepAwake(exchanges);
    }
    const completedAt = exchanges.map(({ outcome }) => outcome.then(() => options.now()));
    const releasedAt = releaseAll(exchanges, options.now);
    for (const [index, request] of requests.entries()) aborts.start(index, request, exchanges[index]);
    if (exchanges.length > 1) await sleep(YIELD_MS);
    for (const exchange of exchanges) exchange.startTimeout();
    // This `await` is required. Without it, the function would close all connections before the responses arrive.
    return await Promise.all(
      exchanges.map(async (exchange, index) => {
        const outcome = await exchange.outcome;
        aborts.stop(index);
        const completion = completionOf(outcome, releasedAt[index] ?? 0, (await completedAt[index]) ?? 0);
        onCompleted(index, completion);
        return completion;
      }),
    );
  } finally {
    options.signal?.removeEventListener("abort", stop);
    abortAll();
  }
}

function open(sent: BurstRequest, options: BurstOptions, connections: Http2Connections): Exchange {
  const { request, replica, url } = sent;
  const { barrier, timeoutMs } = options;
  if (sent.open !== undefined) return sent.open({ barrier, timeoutMs });
  if (barrier === "http2") return connections.to(replica).open(request, { barrier, timeoutMs });
  const own = urlOf(options.urls, replica);
  if (url === undefined) return openExchange(own, request, { barrier, timeoutMs });
  // Send the replica's own `Host` header, because some targets refuse any other.
  const headers = { host: own.host, ...request.headers };
  return openExchange(url, { ...request, headers }, { barrier, timeoutMs });
}

async function untilAllWait(exchanges: readonly Exchange[], connections: Http2Connections): Promise<void> {
  const waiting = Promise.all([...exchanges.map(({ atBarrier }) => atBarrier), connections.settle()]);
  await withTimeLimit(waiting, BARRIER_MS);
}

function settleMs(exchanges: number, openingMs: number): number {
  return Math.min(Math.max(SETTLE_MS + exchanges * SETTLE_MS_EACH, openingMs), SETTLE_MS_MAX);
}

/**
 * Keeps the target active until the release by sending single bytes on each connection. An idle target would be slow to
 * read the final bytes.
 */
async function keepAwake(exchanges: readonly Exchange[]): Promise<void> {
  for (let times = 1; times < WAKE_BYTES; times += 1) {
    for (const exchange of exchanges) exchange.wake();
    await sleep(WAKE_PAUSE_MS);
  }
}

/**
 * Sends the final bytes of all requests in one tick, and returns the time of each write. No other work runs between the
 * writes.
 */
function releaseAll(exchanges: readonly Exchange[], now: () => Micros): readonly Micros[] {
  const releasedAt = new Array<Micros>(exchanges.length);
  for (const exchange of exchanges) exchange.wake();
  for (const [index, exchange] of exchanges.entries()) {
    exchange.sendRest();
    releasedAt[index] = now();
  }
  return releasedAt;
}

/**
 * Ensures that `completedAt` is not before `releasedAt`, because a target may respond before it has the whole request.
 */
function completionOf(outcome: Outcome, releasedAt: Micros, completedAt: Micros): Completion {
  return { releasedAt, completedAt: Math.max(completedAt, releasedAt), outcome };
}
