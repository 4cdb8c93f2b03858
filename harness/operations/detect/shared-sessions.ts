/**
 * Runs each step of a caller's `setup` only once, and shares the result among all requests of `init`. A real run does
 * the same.
 */
import type { Values } from "../../model/target/payload-format.ts";
import type { Setup } from "../../model/target/setup.ts";
import { CallerSessions } from "../run/sending/caller-sessions.ts";
import type { SetupCall } from "../run/sending/setup-steps.ts";

export class SharedSessions extends CallerSessions {
  readonly #made: Map<string, Values>;

  /** `made` caches the values of finished steps for all sessions of one service. */
  constructor(made: Map<string, Values>, options: ConstructorParameters<typeof CallerSessions>[0]) {
    super(options);
    this.#made = made;
  }

  override async setUp(caller: string, steps: Setup, how: SetupCall, given: Values = {}): Promise<Values> {
    if (!how.place.startsWith("callers.")) return super.setUp(caller, steps, how, given);
    let values: Values = {};
    for (const [name, step] of Object.entries(steps)) {
      const id = JSON.stringify([caller, name, step]);
      const made = this.#made.get(id) ?? (await super.setUp(caller, { [name]: step }, how, { ...given, ...values }));
      this.#made.set(id, made);
      values = { ...values, ...made };
    }
    return values;
  }
}
