/** A trial differs from the clean sequence that it should equal. */
import type { RelatedTrial } from "../../../model/run/related.ts";
import type { Measure } from "./related-measure.ts";

/**
 * What makes a difference a failure, if the evidence does not. `plain-name`: any name but that of a log. `answer`: only the
 * target file. `never`: nothing does. Otherwise it raises a question.
 */
export type Needs = "plain-name" | "quantity-name" | "state-name" | "serial-name" | "answer" | "never";

export interface Difference {
  /** The clean trial that it should equal. */
  readonly due: RelatedTrial;
  readonly needs: Needs;
  /** Two rows were added where one is due, and they differ in these columns. */
  readonly columns?: readonly Measure[];
}
