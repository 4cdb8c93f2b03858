/** Lets the first environment of a run start its replicas before the others, so that the calibration can begin. */
import { setTimeout as sleep } from "node:timers/promises";

/** A slow start would leave the other cores idle for longer than the calibration takes. */
const HEAD_START_MS = 2_000;

/** Options of `Environment.open`. */
export interface StartTurn {
  readonly beforeReplicas?: () => Promise<unknown>;
  readonly onFirstReplica?: () => void;
}

export class HeadStart {
  readonly #began = moment();
  readonly #firstReplica = moment();
  readonly #ended = moment();
  readonly #overdue = this.#began.reached.then(() => sleep(HEAD_START_MS, undefined, { ref: false }));

  /** The turn of the first environment. */
  readonly first: StartTurn = {
    beforeReplicas: async () => this.#began.reach(),
    onFirstReplica: this.#firstReplica.reach,
  };

  /** Call it when the first environment is up, or has failed. */
  readonly end = (): void => {
    this.#firstReplica.reach();
    this.#ended.reach();
  };

  untilFirstReplica(): Promise<void> {
    return this.#firstReplica.reached;
  }

  /** Replicas start one after the other, so the first environment leaves a core to the next. `index`: 0 for that one. */
  turnOf(index: number): StartTurn {
    const { reached } = index === 0 ? this.#firstReplica : this.#ended;
    return { beforeReplicas: () => Promise.race([reached, this.#overdue]) };
  }
}

function moment() {
  let reach = (): void => undefined;
  const reached = new Promise<void>((resolve) => {
    reach = resolve;
  });
  return { reach, reached };
}
