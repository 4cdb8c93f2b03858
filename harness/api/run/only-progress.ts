import type { ScenarioWatch } from "../../runner/running-order.ts";

/** A journey reports its steps only if it is watched. This watch announces no failures. */
export const ONLY_PROGRESS: ScenarioWatch = {
  after: async () => undefined,
  groupsOf: () => ({ harmIn: () => "none", fail: () => undefined }),
};
