/** A difference between a trial and its baseline. */
import type { RelatedTrial } from "../../../../model/run/related.ts";
import type { Measure } from "./related-measure.ts";

/**
 * What turns an unproved difference from a question into a failure. `plain-name`: any name except that of a log.
 * `answer`: only a setting in the target file. `never`: nothing.
 */
export type Needs = "plain-name" | "quantity-name" | "state-name" | "serial-name" | "answer" | "never";

export interface Difference {
  /** The baseline that the trial should equal. */
  readonly due: RelatedTrial;
  readonly needs: Needs;
  /** If two rows were added instead of one: the columns in which they differ. */
  readonly columns?: readonly Measure[];
}
