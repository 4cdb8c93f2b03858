/**
 * Simulates the clients and their network connection to the replicas. Messages are delayed, and some are lost. A client
 * disconnects at its timeout, or at a planned abort. The server cannot tell these two cases apart.
 */

import type { Random } from "../../core/random.ts";
import type { Micros, Outcome, Responded } from "../../model/target/operation.ts";
import type { BuiltAttempt } from "../../service/sending/built-attempt.ts";
import type { Pace } from "./simulated-pace.ts";
import type { SimulatedServer } from "./simulated-server.ts";
import { type Process, Task, type VirtualTime } from "./virtual-time.ts";

const TIMEOUT_MS = 10_000;
/** How long the requests of a burst wait before they are released together, as in `burst.ts`. */
const SETTLE_MS = 3;

export interface TimedOutcome {
  readonly releasedAt: Micros;
  readonly completedAt: Micros;
  readonly outcome: Outcome;
}

export interface ClientOptions {
  readonly time: VirtualTime;
  readonly pace: Pace;
  readonly server: SimulatedServer;
  readonly random: Random;
  readonly loss: number;
}

export class SimulatedClient {
  readonly #options: ClientOptions;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Sends all attempts concurrently, and calls `onOutcome` as each attempt completes. */
  *send(
    built: readonly BuiltAttempt[],
    isAtBarrier: boolean,
    onOutcome: (index: number, outcome: TimedOutcome) => void,
  ): Process<readonly TimedOutcome[]> {
    const { time, pace } = this.#options;
    yield pace.network() + (isAtBarrier ? SETTLE_MS * 1000 : 0);
    const tasks: Task<TimedOutcome>[] = [];
    for (const [index, one] of built.entries()) {
      tasks.push(time.start(this.#sendOne(one, time.now, (outcome) => onOutcome(index, outcome))));
      if (built.length > 1) yield pace.turn();
    }
    const outcomes: TimedOutcome[] = [];
    for (const task of tasks) outcomes.push(yield* task.join());
    return outcomes;
  }

  *#sendOne(
    built: BuiltAttempt,
    releasedAt: Micros,
    onOutcome: (outcome: TimedOutcome) => void,
  ): Process<TimedOutcome> {
    const { time } = this.#options;
    const outcome = yield* this.#outcomeOf(built).join();
    const timed = { releasedAt, completedAt: time.now, outcome };
    onOutcome(timed);
    return timed;
  }

  /** The outcome is whichever comes first: a response, a lost message, the timeout, or a planned abort. */
  #outcomeOf({ attempt, request, abortAfterMs }: BuiltAttempt): Task<Outcome> {
    const { time, server } = this.#options;
    const outcome = new Task<Outcome>();
    time.start(this.#exchange(outcome, () => server.handle(attempt.replica, request, () => outcome.isDone)));
    time.start(after(TIMEOUT_MS * 1000, () => outcome.settle({ kind: "indeterminate", reason: "timeout" })));
    if (abortAfterMs !== null) {
      time.start(after(abortAfterMs * 1000, () => outcome.settle({ kind: "indeterminate", reason: "aborted" })));
    }
    return outcome;
  }

  *#exchange(outcome: Task<Outcome>, handle: () => Process<Responded | null>): Process {
    const { pace } = this.#options;
    yield pace.network();
    if (this.#isLost()) return outcome.settle(this.#lost());
    const response = yield* handle();
    if (response === null) return;
    yield pace.network();
    outcome.settle(this.#isLost() ? this.#lost() : response);
  }

  #isLost(): boolean {
    return this.#options.random.next() < this.#options.loss;
  }

  #lost(): Outcome {
    return { kind: "indeterminate", reason: this.#options.random.pick(["reset", "closed", "truncated"]) };
  }
}

function* after(delay: Micros, run: () => void): Process {
  yield delay;
  run();
}
