/** A replica of the simulated server. It can be paused at any moment, and sends statements to its store. */
import type { Micros } from "../../model/target/operation.ts";
import type { Pace } from "./simulated-pace.ts";
import type { KeyIdentity, SimulatedStore } from "./simulated-store.ts";
import { Condition, type Process } from "./virtual-time.ts";

export class SimulatedReplica {
  readonly store: SimulatedStore;
  readonly #pace: Pace;
  readonly #resumed = new Condition();
  #isPaused = false;

  constructor(store: SimulatedStore, pace: Pace) {
    this.store = store;
    this.#pace = pace;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#resumed.notifyAll();
  }

  /** Waits while the replica is paused. */
  *untilResumed(): Process {
    while (this.#isPaused) yield this.#resumed;
  }

  *work(duration: Micros): Process {
    yield duration;
    yield* this.untilResumed();
  }

  /**
   * Runs one atomic statement in the store. A statement that was already sent still runs if the replica is then paused.
   */
  *statement<Result>(run: () => Result): Process<Result> {
    yield* this.untilResumed();
    yield this.#pace.statement();
    return yield* this.#return(run());
  }

  /** A statement that changes one record. It waits for a transaction that has locked the record. */
  *rowStatement<Result>(identity: KeyIdentity, run: () => Result): Process<Result> {
    yield* this.untilResumed();
    yield this.#pace.statement();
    while (this.store.isLocked(identity)) yield this.store.unlocked;
    return yield* this.#return(run());
  }

  *#return<Result>(result: Result): Process<Result> {
    yield this.#pace.statement();
    yield* this.untilResumed();
    return result;
  }
}
