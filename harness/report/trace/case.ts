/** All that is known about the failure whose trace is being made. */
import type { History } from "../../model/run/history.ts";
import type { ReportedViolation } from "../report.ts";
import type { Cast } from "./labels.ts";
import type { Deed } from "./timeline.ts";

export interface Case extends Cast {
  readonly history: History;
  readonly violation: ReportedViolation;
  /** The history is that of a recipe, so all that it has belongs to the failure. */
  readonly isTrial: boolean;
  /** In their order in time. */
  readonly deeds: readonly Deed[];
  /** Those that the record ties to the operation that suffered. */
  readonly own: readonly Deed[];
  /** Does the statement use a table of keys? */
  readonly isOfKey: (deed: Deed) => boolean;
  /** The steps of a clean request. Null: there is none to compare with. */
  readonly clean: readonly Deed[] | null;
}
