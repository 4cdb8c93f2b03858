/** Stops the scenarios early enough for the whole command to finish within `--budget`, or at once for `--bail`. */
import type { InvariantId } from "../../model/run/invariant.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { Skip } from "../../model/run/skip-kind.ts";
import type { Stage } from "./stage.ts";

/** Time reserved after the last scenario to read the ground truth, stop the target, and write the reports. */
export const WIND_DOWN_MS = 1_500;
const LOOK_EVERY_MS = 50;

const NO_TIME = { skip: "left out, because the time of --budget was over", kind: "no-time" } as const;
const BAILED = { skip: "left out, because --bail ended the run at its first failure", kind: "bail" } as const;

export interface BudgetWatch {
  /** Aborts when a failure ends the run. Absent without `--bail`. */
  readonly bail?: AbortSignal | undefined;
  /** The time to reserve after the last scenario for processing the failures found so far. */
  reservedMs?(budgetMs: number): number;
}

export class Budget {
  readonly #endsAt: number;
  readonly #spent = new AbortController();
  readonly #reservedMs: () => number;
  #restartMs = 0;
  #skip: Required<Skip> = NO_TIME;

  /** `endsAt` is the deadline, as a `performance.now` time. */
  constructor(endsAt = Infinity, watch?: BudgetWatch) {
    const budgetMs = Math.max(0, endsAt - performance.now());
    this.#endsAt = endsAt;
    this.#reservedMs = () => watch?.reservedMs?.(budgetMs) ?? 0;
    if (endsAt !== Infinity) this.#look();
    watch?.bail?.addEventListener("abort", () => {
      if (!this.signal.aborted) this.#skip = BAILED;
      this.#spent.abort();
    });
  }

  get signal(): AbortSignal {
    return this.#spent.signal;
  }

  /** The reason to report for the scenarios that are skipped after `signal` is aborted. */
  get skip(): Required<Skip> {
    return this.#skip;
  }

  /**
   * Measures how long a replica takes to restart, so that the budget can reserve that time. A stopped scenario must
   * still restart the replica that it killed.
   */
  timingRestarts(stage: Stage): Stage {
    const { controls } = stage.running;
    const { restart } = controls;
    if (restart === undefined || this.#endsAt === Infinity) return stage;
    const timed: typeof restart = async (...given) => {
      const from = performance.now();
      await restart(...given);
      this.#restartMs = performance.now() - from;
    };
    return { ...stage, running: { ...stage.running, controls: { ...controls, restart: timed } } };
  }

  #look(): void {
    if (performance.now() + WIND_DOWN_MS + this.#restartMs + this.#reservedMs() > this.#endsAt) this.#spent.abort();
    else setTimeout(() => this.#look(), LOOK_EVERY_MS).unref();
  }
}

/** The invariants, grouped by the harm that a violation does. The worst harm comes first. */
const OF_HARM: readonly (readonly InvariantId[])[] = [
  [
    "at-most-one-effect",
    "atomic-record-and-effect",
    "one-downstream-operation",
    "consumed-once",
    "once-completed-always-completed",
  ],
  ["acknowledged-effect-exists", "scopes-are-isolated", "no-replay-across-mismatch", "distinct-keys-stay-distinct"],
  ["every-key-resolves", "refusal-is-true"],
];

/** Ranks a scenario by the harm that it can find, in case the run ends early. Lower ranks run first. */
export function harmRankOf({ exercises }: Scenario): number {
  const rank = OF_HARM.findIndex((ids) => ids.some((id) => exercises.includes(id)));
  return rank < 0 ? OF_HARM.length : rank;
}
