/** What `bench --against` needs from the merge base. `api/against/` provides it. */
import type { Target } from "../../../model/target/target.ts";
import type { GrowthLimits } from "./growth-limit.ts";

export interface Against {
  /** The branch or commit that the user has named. */
  readonly ref: string;
  readonly commit: string;
  readonly limits: GrowthLimits;
  /** `open` must start all processes of the branch. */
  openBranch<Opened>(open: () => Promise<Opened>): Promise<Opened>;
  /**
   * `open` must start all processes of the base. It returns null if the base lacks what the bench measures. The result
   * is also null if the base does not work, which `outcome` explains.
   */
  openBase<Opened extends AsyncDisposable>(open: (target: Target) => Promise<Opened | null>): Promise<Opened | null>;
  /** Call it after the load, because a service may load more of its code at any request. */
  outcome(): BaseOutcome;
}

export interface BaseOutcome {
  /** Why nothing can be compared with the base. Null if it has worked, and has proved that it ran its own code. */
  readonly gap: string | null;
  readonly notes: readonly string[];
}
