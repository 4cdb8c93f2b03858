/** A violation with its diagnosis. */
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import type { Recipe } from "../../model/run/recipe.ts";
import type { Diagnosis } from "./diagnosis.ts";

export interface Finding extends Diagnosis {
  readonly invariant: string;
  /** A violation of this invariant fails the run. */
  readonly isMust: boolean;
  readonly scenario: string;
  readonly violation: Violation;
  /** The number of switches in the interleaving that shows it. Null: no interleaving shows it. */
  readonly switches: number | null;
  /** Its name in the target file, and the operations whose writes and whose key layer it shares. */
  readonly operation: string;
  readonly handler: string;
  readonly keyLayer: string;
  /** Only if it was minimised. `shown`: the same failure in `trial`. */
  readonly experiment?: { readonly recipe: Recipe; readonly trial: History; readonly shown: Finding };
  /** Why it could not be minimised. */
  readonly notMinimised?: string;
  /** It had trials, and none of them failed. */
  readonly isUnrepeated?: boolean;
}
