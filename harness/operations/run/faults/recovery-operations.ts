/**
 * Provides fresh operations for a recovery check. Keeps a spare one, because setups fail on a service that has not
 * recovered.
 */
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import { TemporaryFailure } from "../sending/caller-request.ts";

export class RecoveryOperations {
  readonly #builder: AttemptBuilder;
  #spare: AttemptPlan | null = null;
  /** The error of a setup that kept failing, or null while setups work. */
  failure: TemporaryFailure | null = null;

  constructor(builder: AttemptBuilder) {
    this.#builder = builder;
  }

  /** Call this method before the first fault, with the attempts of the scenario. */
  async setUpSpare(plans: readonly AttemptPlan[]): Promise<void> {
    const like = plans.find((plan) => this.#builder.hasSetup(plan));
    if (like === undefined) return;
    this.#spare = { operation: "recovery-spare", endpoint: like.endpoint, caller: like.caller };
    await this.#builder.prepare([this.#spare]);
  }

  /**
   * Runs the setup and returns the plan. If setups keep failing, it stores the failure and returns the spare operation.
   */
  async ready(plan: AttemptPlan): Promise<AttemptPlan> {
    try {
      if (this.failure === null) await this.#builder.prepare([plan]);
    } catch (error) {
      if (!(error instanceof TemporaryFailure) || this.#spare === null) throw error;
      this.failure = error;
    }
    return this.failure === null ? plan : { ...plan, ...this.#spare };
  }
}
