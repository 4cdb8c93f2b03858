import type { ScenarioWatch } from "../../operations/run/running-order.ts";

/** A `ScenarioWatch` that does nothing. It exists because a journey prints its progress only if it has a watch. */
export const ONLY_PROGRESS: ScenarioWatch = {
  after: async () => undefined,
  groupsOf: () => ({ harmIn: () => "none", fail: () => undefined }),
};
