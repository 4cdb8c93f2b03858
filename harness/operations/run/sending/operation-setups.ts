/**
 * Runs each operation's `setup`, which creates the data that the operation needs, such as a payment to capture. Each
 * environment has one instance.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../../core/settle-all.ts";
import type { Values } from "../../../model/target/payload-format.ts";
import type { Setup } from "../../../model/target/setup.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Owners } from "../../../service/mocks/owners.ts";
import { setupFailure, TemporaryFailure } from "./caller-request.ts";
import type { SetupCall } from "./setup-steps.ts";

/** How many setups of one `prepare` call run at once. The number is low, so that setups do not overload the service. */
const PARALLEL = 2;
/** How long to retry a failing setup. After a fault, a service may need this long to replace its connections. */
const RECOVERS_WITHIN_MS = 20_000;
const BETWEEN_TRIES_MS = 100;

export interface WantedSetup {
  /** The operation's marker, which is its unique `${operation}` value. */
  readonly reference: string;
  readonly endpoint: string;
  readonly caller: string;
}

export interface FinishedSetup extends WantedSetup {
  readonly values: Values;
}

interface Options {
  readonly target: Target;
  readonly setUp: (caller: string, steps: Setup, how: SetupCall, given: Values) => Promise<Values>;
  readonly urls: readonly (URL | undefined)[];
  readonly signal: AbortSignal;
  /** Used to mark a setup's dependency calls, so that they do not count as effects of the operation. */
  readonly owners?: Owners | undefined;
}

/** Receives a batch of finished setups. `fromMs` is the `Date.now()` time at which the batch began. */
type Listener = (finished: readonly FinishedSetup[], fromMs: number) => void | Promise<void>;

export class OperationSetups {
  readonly #options: Options;
  readonly #batches = new Map<string, Promise<void>>();
  readonly #finished = new Map<string, FinishedSetup>();
  readonly #listeners: Listener[] = [];
  #totalMs = 0;
  #turn = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** The mean duration of a setup, or 0 if none has run. */
  get meanMs(): number {
    return this.#totalMs / Math.max(1, this.#finished.size);
  }

  get finished(): Iterable<FinishedSetup> {
    return this.#finished.values();
  }

  /** Returns undefined if the operation with this marker was not set up. */
  valuesOf(reference: string): Values | undefined {
    return this.#finished.get(reference)?.values;
  }

  /**
   * Registers a listener that runs after each batch of setups. `prepare` waits for it, so it ends before the operations
   * are sent.
   */
  onFinished(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /** Runs the setups that have not run yet. Throws a `Failure` that says which request failed and what it got. */
  async prepare(wanted: readonly WantedSetup[]): Promise<void> {
    const missing = new Map(
      wanted.filter((one) => !this.#batches.has(one.reference)).map((one) => [one.reference, one]),
    );
    if (missing.size > 0) {
      const batch = this.#runAll([...missing.values()]);
      for (const reference of missing.keys()) this.#batches.set(reference, batch);
    }
    await Promise.all(wanted.map(({ reference }) => this.#batches.get(reference)));
  }

  /**
   * Runs one setup, with retries. Each retry starts from the first step, because a failed step, such as a deposit, may
   * have taken effect.
   */
  async run(
    { reference, endpoint, caller }: WantedSetup,
    steps: Setup,
    place = this.#placeOf(endpoint),
    operation = reference,
  ): Promise<Values> {
    const { setUp, urls, signal, owners } = this.#options;
    const end = performance.now() + RECOVERS_WITHIN_MS;
    for (let tries = 1; ; tries += 1) {
      this.#turn += 1;
      const how = { place, url: urls[this.#turn % urls.length], tries: 1 };
      const land = owners?.setup(reference, endpoint, this.#turn % urls.length);
      try {
        const values = await setUp(caller, steps, how, { operation });
        land?.({ kind: "final", text: Object.values(values).join(" ") });
        return values;
      } catch (error) {
        land?.({ kind: "wait", text: "" });
        if (!(error instanceof TemporaryFailure) || (tries > urls.length && performance.now() > end))
          throw setupFailure(error, `cannot create the data that ${endpoint} needs`);
      }
      await sleep(BETWEEN_TRIES_MS, undefined, { signal });
    }
  }

  #placeOf(endpoint: string): string {
    const { deliveries, related = {} } = this.#options.target.file;
    if (deliveries?.[endpoint] === undefined) return `operations.${endpoint}.setup`;
    const [group] =
      Object.entries(related).find(([, one]) => one.setup && (one.same ?? one.inOrder)?.includes(endpoint)) ?? [];
    return group === undefined ? `deliveries.${endpoint}.setup` : `related.${group}.setup`;
  }

  async #runAll(queue: WantedSetup[]): Promise<void> {
    const finished: FinishedSetup[] = [];
    const fromMs = Date.now();
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const from = performance.now();
        const values = await this.run(next, this.#options.target.file.operations[next.endpoint]?.setup ?? {});
        this.#totalMs += performance.now() - from;
        this.#finished.set(next.reference, { ...next, values });
        finished.push({ ...next, values });
      }
    };
    await settleAll(Array.from({ length: PARALLEL }, work));
    for (const listener of this.#listeners) await listener(finished, fromMs);
  }
}
