/** Lets the first environment of a run start its replicas before the others, so that the calibration can begin. */
import { setTimeout as sleep } from "node:timers/promises";
import { deferred } from "../../service/deferred.ts";

/**
 * Limit for the head start. Without it, a slow start would leave the other cores idle for longer than the calibration
 * takes.
 */
const HEAD_START_MS = 2_000;

/** Hooks for `Environment.open` that coordinate when each environment starts its replicas. */
export interface StartTurn {
  readonly beforeReplicas?: () => Promise<unknown>;
  readonly onFirstReplica?: () => void;
}

export class HeadStart {
  readonly #began = deferred();
  readonly #firstReplica = deferred();
  readonly #ended = deferred();
  readonly #overdue = this.#began.promise.then(() => sleep(HEAD_START_MS, undefined, { ref: false }));

  /** The start hooks of the first environment, which never waits. */
  readonly first: StartTurn = {
    beforeReplicas: async () => this.#began.resolve(),
    onFirstReplica: this.#firstReplica.resolve,
  };

  /** Lets all other environments start. Call this function when the first environment is ready or has failed. */
  readonly end = (): void => {
    this.#firstReplica.resolve();
    this.#ended.resolve();
  };

  untilFirstReplica(): Promise<void> {
    return this.#firstReplica.promise;
  }

  /**
   * The turn of a later environment. The one with `index` 0 may start after the first replica: replicas start one at a
   * time, which leaves a core free.
   */
  turnOf(index: number): StartTurn {
    const { promise } = index === 0 ? this.#firstReplica : this.#ended;
    return { beforeReplicas: () => Promise.race([promise, this.#overdue]) };
  }
}
