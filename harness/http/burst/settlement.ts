/**
 * Holds the outcome of one request. Only the first call of `settle` counts. If none comes in time, the outcome is a
 * timeout.
 */
import type { Outcome } from "../../model/target/operation.ts";

export class Settlement {
  readonly outcome: Promise<Outcome>;
  readonly #onSettled: () => void;
  #resolve: (outcome: Outcome) => void = () => undefined;
  #isSettled = false;
  #timeout: NodeJS.Timeout | undefined;

  /** `onSettled` runs once and closes what the exchange has opened. */
  constructor(onSettled: () => void) {
    this.#onSettled = onSettled;
    this.outcome = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  settle(outcome: Outcome): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    clearTimeout(this.#timeout);
    this.#resolve(outcome);
    this.#onSettled();
  }

  startTimeout(timeoutMs: number): void {
    if (this.#isSettled) return;
    this.#timeout = setTimeout(() => this.settle({ kind: "indeterminate", reason: "timeout" }), timeoutMs);
  }
}
