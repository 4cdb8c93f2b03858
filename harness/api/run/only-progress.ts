import type { RunWatch } from "./run-watch.ts";

/** A `RunWatch` that does nothing. It exists because a journey prints its progress only if it has a watch. */
export const ONLY_PROGRESS: RunWatch = {
  after: async () => undefined,
  groupsOf: () => ({ harmIn: () => "none", fail: () => undefined }),
  routesOf: () => ({ fail: () => undefined }),
};
