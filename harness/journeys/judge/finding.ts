/** One way in which the responses of a trial are wrong. */
import type { Told, WEIGHTS } from "../../judge/ledger/harm.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";

export interface Finding {
  readonly kind: ViolationKind;
  /** For the ledger: what the client believes, and how the work compares with one execution. */
  readonly told: Told;
  readonly work: keyof typeof WEIGHTS;
  readonly actual: string;
  readonly expected: string;
  /** The field of a replay that has another amount. */
  readonly field?: string;
}
