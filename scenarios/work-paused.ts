/** A worker freezes in the middle of a job until another worker has taken the job over, and then continues. */
import { need } from "../harness/operations/plan/need.ts";
import { phasesAt, SEVERAL_WORKERS, spread, workScenario } from "../harness/operations/plan/work-faults.ts";

/** Limits for the number and total time of pauses, because each can last a whole lease. */
const PAUSES_MAX = 4;
const PAUSES_MS_MAX = 60_000;
/** A quick run includes the scenario if the lease is at most this long. */
const QUICK_LEASE_MS_MAX = 5_000;

export default workScenario({
  id: "work-paused",
  title: "A paused worker continues after another has taken its job",
  requirement: "A worker that has lost its lease repeats nothing that the other worker has done",
  isLong: true,
  isCore: ({ comesBackMs = Infinity }) => comesBackMs <= QUICK_LEASE_MS_MAX,
  needs: [
    need(
      "`work.comesBackMs`",
      ({ comesBackMs }) => comesBackMs !== undefined,
      "the target file does not say when another worker takes a job over (work.comesBackMs)",
      "no-comes-back",
    ),
    SEVERAL_WORKERS,
  ],

  faultsOf({ steps }, context) {
    const most = Math.min(PAUSES_MAX, Math.max(2, Math.floor(PAUSES_MS_MAX / (context.comesBackMs ?? 1))));
    // Pause after reads, whose results then become stale, and after commits, when no lock blocks the other worker.
    const last = steps.findLastIndex(({ isPublished }) => isPublished);
    const phases = phasesAt("after", "work", steps, (step, index) => {
      return step.hasRival && index < last && (step.isPublished || step.isRead);
    });
    // A quick run skips the polls, because `work-two-workers` already pauses a worker there.
    const polls = context.isCoreOnly ? phasesAt("after", "work", steps, ({ isPoll, isRead }) => isPoll && isRead) : [];
    const chosen = spread(phases, most).filter((phase) => !polls.includes(phase));
    return chosen.map((phase) => ({ phase, fault: { fault: "pause-worker" } }));
  },
  nothing: "the work has no statement before its last commit",
});
