/** A violation with its diagnosis. */
import type { History } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";
import type { Recipe } from "../../../model/run/recipe.ts";
import type { Diagnosis } from "./diagnosis.ts";

export interface DiagnosedViolation extends Diagnosis {
  readonly invariant: string;
  /** True if the invariant is mandatory, so that the violation fails the run. */
  readonly isMust: boolean;
  readonly scenario: string;
  readonly violation: Violation;
  /**
   * The number of context switches in the interleaving that shows the violation. Null if there is no such interleaving.
   */
  readonly switches: number | null;
  /**
   * The operation's name in the target file. `handler` and `keyLayer` identify the operations with the same writes and
   * the same idempotency code.
   */
  readonly operation: string;
  readonly handler: string;
  readonly keyLayer: string;
  /** Set if the violation was minimised. `shown` is the same failure in `trial`. */
  readonly experiment?: { readonly recipe: Recipe; readonly trial: History; readonly shown: DiagnosedViolation };
  /** Why the violation could not be minimised. */
  readonly notMinimised?: string;
  /** No trial could reproduce the violation. */
  readonly isUnrepeated?: boolean;
}
