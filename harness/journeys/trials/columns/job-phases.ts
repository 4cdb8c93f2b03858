/** A timed job has no client, key, or payload, so only some kinds of trials apply to it. */

import { impossible } from "../../../model/run/candidates.ts";
import type { ListedPhase } from "./listed-phase.ts";

const NO_CLIENT = impossible("job-has-no-client", "a timed job has no client, key, or payload");
const ONE_PROCESS = "only one process has this timer. If several workers run in production, add `work.several`";
const NO_OLDER_PROCESS =
  "the service has one replica, so no request meets its start. If it has more, raise `start.replicas`";

export const FOR_JOBS: readonly string[] = [
  "repeats",
  "repeats on another replica",
  "held duplicates",
  "bursts",
  "races with other requests",
  "errors",
  "deadlocks",
  "lookups after an error",
  "throttled calls",
  "slow providers",
  "expired leases",
  "kills",
];

export function forJobsToo(phase: ListedPhase): ListedPhase {
  const { title, situation, play, size } = phase;
  const applies = FOR_JOBS.includes(title);
  return {
    ...phase,
    size: (baseline) => (applies || !baseline.route.request.job ? size(baseline) : 0),
    play: async (route, ...rest) => {
      const [{ job }, name] = [route.request, { situation, id: title }];
      if (job && !applies) return route.run.candidates.settle(name, NO_CLIENT);
      if (job?.ofStart?.precedesRequests && (situation === "at-once" || situation === "races"))
        return route.run.candidates.leaveOpen(name, NO_OLDER_PROCESS);
      if (job?.isAlone && situation === "at-once") return route.run.candidates.leaveOpen(name, ONE_PROCESS);
      return play(route, ...rest);
    },
  };
}
