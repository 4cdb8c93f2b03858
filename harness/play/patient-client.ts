/**
 * A client that repeats its request until it has a final answer. How long it goes on depends on the lease: with a
 * documented one, until no lease can still run. Without one nobody knows when the key resolves, so the scenario goes on
 * after a short wait, and the client keeps asking beside the rest of the run.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isFinal, resolvesWithinMs, retryAfterMs, wasItsOwnTurn } from "../model/run/patience.ts";
import { OWN_TURNS_MAX, PATIENCE_MS, RETRY_MS } from "../model/run/tolerances.ts";
import type { Contract } from "../model/target/contract.ts";
import type { Micros, Outcome } from "../model/target/operation.ts";

/** How long a scenario waits for a key whose lease is not documented. */
const SCENARIO_WAITS_MS = 3_000;

export interface Tried {
  readonly outcome: Outcome;
  readonly completedAt: Micros;
  /** Its token was refused and the login gave no better one, as during an outage. The client asks again. */
  readonly lacksToken?: boolean;
}

export interface PatientClient {
  readonly contract: Contract;
  /** How long the handler takes when it is slow, or null. */
  readonly slowMs: number | null;
  /** `patienceMs` of the target file. */
  readonly patienceMs: number | undefined;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
  /** Sends the request once more. Null: it was not sent. */
  readonly send: () => Promise<Tried | null>;
}

/** Resolves when the client has a final answer or gives up. */
export async function askUntilFinal(client: PatientClient): Promise<void> {
  const { contract, slowMs, now, signal, send } = client;
  const patientMs =
    contract.leaseMs === "undocumented"
      ? (client.patienceMs ?? PATIENCE_MS)
      : resolvesWithinMs(contract.leaseMs, slowMs);
  // The judge counts from the first answer, so the last attempt must begin after the whole time.
  const patienceMicros = (patientMs + RETRY_MS) * 1000;
  let giveUpAt = Infinity;
  let ownTurns = 0;
  while (!signal.aborted) {
    const invokedAt = now();
    const isLast = invokedAt > giveUpAt;
    const tried = await send();
    if (tried === null || signal.aborted || (isFinal(contract, tried.outcome) && !tried.lacksToken)) return;
    if (giveUpAt === Infinity) giveUpAt = now() + patienceMicros;
    if (wasItsOwnTurn(contract, { ...tried, invokedAt }) && ownTurns < OWN_TURNS_MAX) {
      ownTurns += 1;
      giveUpAt = Infinity;
    } else if (isLast) return;
    await sleep(retryAfterMs(tried.outcome), undefined, { signal }).catch(() => undefined);
  }
}

/** Clients that go on asking while other scenarios are played. */
export class BackgroundClients {
  readonly #asking = new Set<Promise<void>>();
  readonly #scenarios = new Set<string>();
  readonly #stop = new AbortController();

  /**
   * Waits for the client for a moment. If it has no answer by then, it goes on in the background. One client of each
   * scenario is enough to show what becomes of such keys; the others stop.
   */
  async waitFor(scenario: string, client: PatientClient): Promise<void> {
    const own = new AbortController();
    const signal = AbortSignal.any([client.signal, this.#stop.signal, own.signal]);
    const asking = askUntilFinal({ ...client, signal });
    const isOver = asking.then(() => true);
    const isLate = sleep(SCENARIO_WAITS_MS, false, { signal }).catch(() => true);
    if (await Promise.race([isOver, isLate])) return;
    if (this.#scenarios.has(scenario)) {
      own.abort();
      return asking;
    }
    this.#scenarios.add(scenario);
    const work = asking.finally(() => this.#asking.delete(work));
    this.#asking.add(work);
  }

  get count(): number {
    return this.#asking.size;
  }

  /** Waits until all of them are done, or stops them at once. */
  async end(isAtOnce: boolean): Promise<void> {
    if (isAtOnce) this.#stop.abort();
    await Promise.all(this.#asking);
  }
}
