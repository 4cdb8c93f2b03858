/**
 * A client that repeats its request until it has a final response. How long it retries depends on the lease. With a
 * documented lease, it retries until every lease must have expired. Without one, it is unknown when the key resolves.
 * Then the scenario continues after a short wait, and the client keeps retrying in the background.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { stretchedMs } from "../../../model/run/load.ts";
import { isFinal, resolvesWithinMs, retryAfterMs, wasItsOwnTurn } from "../../../model/run/retry-policy.ts";
import { OWN_TURNS_MAX, PATIENCE_MS, RETRY_MS } from "../../../model/run/tolerances.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Attempt, Micros, Outcome } from "../../../model/target/operation.ts";

export interface Tried {
  /** Absent in a load test. */
  readonly attempt?: Attempt;
  readonly outcome: Outcome;
  readonly completedAt: Micros;
  /** The token was refused and could not be renewed, as during an outage. The client retries. */
  readonly lacksToken?: boolean;
}

export interface RetryingClient {
  readonly contract: Contract;
  /** How long the handler takes when it is slow, or null. */
  readonly slowMs: number | null;
  /** The target file's `patienceMs`: how long to retry if the lease is undocumented. */
  readonly patienceMs: number | undefined;
  /** The client gives up after this time, even if a lease may still run. */
  readonly limitMs?: number;
  /** The shortest wait before the next attempt. */
  readonly pauseMs?: () => number;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
  /** Sends the request again. Resolves to null if it was not sent. */
  readonly send: () => Promise<Tried | null>;
}

/** A client that stopped retrying without a final response, with its last attempt. */
export interface GivenUp {
  readonly client: RetryingClient;
  readonly attempt: Attempt;
  readonly beganAt: Micros;
  readonly retriedAt: Micros;
}

/**
 * Resolves to null when the client has a final response or is stopped. If it gives up, resolves to its last attempt.
 */
export async function askUntilFinal(client: RetryingClient): Promise<(Tried & { invokedAt: Micros }) | null> {
  const { contract, slowMs, now, signal, send } = client;
  const retryMs =
    contract.leaseMs === "undocumented"
      ? (client.patienceMs ?? PATIENCE_MS)
      : resolvesWithinMs(contract.leaseMs, slowMs);
  // Add one retry interval, so that the last attempt begins after the full waiting time. The judge measures that time
  // from the first response.
  const retryMicros = (Math.min(retryMs, client.limitMs ?? Infinity) + RETRY_MS) * 1000;
  let giveUpAt = Infinity;
  let ownTurns = 0;
  while (!signal.aborted) {
    const invokedAt = now();
    const isLast = invokedAt > giveUpAt;
    const tried = await send();
    if (tried === null || signal.aborted || (isFinal(contract, tried.outcome) && !tried.lacksToken)) return null;
    if (giveUpAt === Infinity) giveUpAt = now() + retryMicros;
    if (wasItsOwnTurn(contract, { ...tried, invokedAt }) && ownTurns < OWN_TURNS_MAX) {
      ownTurns += 1;
      giveUpAt = Infinity;
    } else if (isLast) return { ...tried, invokedAt };
    const pauseMs = Math.min(client.pauseMs?.() ?? 0, (giveUpAt - now()) / 1000 + RETRY_MS);
    await sleep(Math.max(retryAfterMs(tried.outcome), pauseMs), undefined, { signal }).catch(() => undefined);
  }
  return null;
}

/** How long a scenario waits for a key whose lease is long or not documented. */
const SCENARIO_WAITS_MS = 3_000;
/**
 * If `Retry-After` exceeds the scenario's usual wait, the scenario waits for the first retry and allows it this much
 * time.
 */
const FIRST_RETRY_MS = 300;
/** How long a client retries at most, unless the target file gives `patienceMs`. */
const LIMIT_MS = { usual: 120_000, quick: 6_000 };
/** A background client pauses for this share of its elapsed time, so that it hardly affects later scenarios. */
const PAUSE_SHARE = 1 / 3;

/**
 * Manages clients that keep retrying while other scenarios run. Each client has a fixed time limit, independent of the
 * run's duration.
 */
export class BackgroundClients {
  /** The clients that are still retrying, by operation. */
  readonly #asking = new Map<string, Promise<void>>();
  readonly #givenUp = new Map<string, GivenUp>();
  readonly #stop = new AbortController();
  #limitMs = LIMIT_MS.usual;
  #firstResponseMs = SCENARIO_WAITS_MS;
  /** When the last client gives up, on the clock of `performance.now`. */
  #endsAt = 0;
  isQuick = false;

  /** Adapts the time limits of later clients to the kind of run and to the target's timeout. */
  fit(isQuick: boolean, timeoutMs: number): void {
    this.isQuick = isQuick;
    if (isQuick) this.#limitMs = stretchedMs(LIMIT_MS.quick, timeoutMs);
    this.#firstResponseMs = stretchedMs(SCENARIO_WAITS_MS, timeoutMs);
  }

  /**
   * Retries until the client gets a final response or gives up. `changes` override the client's settings for this call
   * only.
   */
  async ask(operation: string, client: RetryingClient, changes: Partial<RetryingClient> = {}): Promise<void> {
    const beganAt = client.now();
    const last = await askUntilFinal({ ...client, ...changes });
    if (last?.attempt === undefined) this.#givenUp.delete(operation);
    else this.#givenUp.set(operation, { client, attempt: last.attempt, beganAt, retriedAt: last.invokedAt });
  }

  /**
   * Starts the client's retries and waits briefly. If there is no final response by then, the retries continue in the
   * background.
   */
  async waitFor(operation: string, client: RetryingClient): Promise<void> {
    if (this.#asking.has(operation)) return;
    const signal = AbortSignal.any([client.signal, this.#stop.signal]);
    const from = client.now();
    const elapsedMs = (): number => (client.now() - from) / 1000;
    let firstRetryMs: number | undefined;
    const limitMs = Math.max(this.#limitMs, client.patienceMs ?? 0);
    const asking = this.ask(operation, client, {
      signal,
      limitMs,
      pauseMs: () => (elapsedMs() < SCENARIO_WAITS_MS ? 0 : elapsedMs() * PAUSE_SHARE),
      send: async () => {
        const tried = await client.send();
        if (tried !== null) firstRetryMs ??= elapsedMs() + retryAfterMs(tried.outcome) + FIRST_RETRY_MS;
        return tried;
      },
    });
    if (await endsWithin(asking, SCENARIO_WAITS_MS)) return;
    while (firstRetryMs === undefined && elapsedMs() < this.#firstResponseMs) {
      if (await endsWithin(asking, RETRY_MS)) return;
    }
    if (await endsWithin(asking, (firstRetryMs ?? 0) - elapsedMs())) return;
    this.#endsAt = Math.max(this.#endsAt, performance.now() + limitMs - elapsedMs());
    const work = Promise.all([this.#asking.get(operation), asking]).then(() => {
      if (this.#asking.get(operation) === work) this.#asking.delete(operation);
    });
    // Suppress an unhandled rejection. `end` throws the error later.
    work.catch(() => undefined);
    this.#asking.set(operation, work);
  }

  has(operation: string): boolean {
    return this.#asking.has(operation);
  }

  get count(): number {
    return this.#asking.size;
  }

  get leftMs(): number {
    return this.#endsAt - performance.now();
  }

  /**
   * Waits until all clients are done, or stops them at once. Resolves to the clients that gave up since the last call.
   */
  async end(isAtOnce: boolean): Promise<readonly GivenUp[]> {
    if (isAtOnce) this.#stop.abort();
    await Promise.all(this.#asking.values());
    const givenUp = [...this.#givenUp.values()];
    this.#givenUp.clear();
    return givenUp;
  }
}

function endsWithin(work: Promise<void>, ms: number): Promise<boolean> {
  return Promise.race([work.then(() => true), sleep(Math.max(0, ms), false, { ref: false })]);
}
