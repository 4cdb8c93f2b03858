/** One way in which a trial is wrong, apart from a difference to its baseline. */

import type { Told, WEIGHTS } from "../../model/judging/harm.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";

export interface Anomaly {
  readonly kind: ViolationKind;
  /**
   * What the client was told.
   * Together with `work` (more, less, or exactly one execution), this determines the kind of harm.
   */
  readonly told: Told;
  readonly work: keyof typeof WEIGHTS;
  readonly actual: string;
  readonly expected: string;
  /** Set if `actual` says what the client heard and what really happened, so that it can head the failure. */
  readonly isHeadline?: true;
  /** The table in which a declined request has left a reservation, which a later sweep may release. */
  readonly reservedIn?: string | undefined;
  /** The response field whose amount or latest id differs between the first response and a replay. */
  readonly field?: string;
  /** The names of the broken `rules` of the target file. */
  readonly ownerRules?: readonly string[];
}
