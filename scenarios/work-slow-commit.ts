/**
 * A job that is enqueued outside the request's transaction can run before its row exists, or without it. This scenario
 * delays each commit of the request long enough for a worker to start, and then refuses each commit.
 */
import { quietMsOf } from "../harness/model/run/work.ts";
import { phasesAt, spread, workScenario } from "../harness/operations/plan/work-faults.ts";

/** The maximum delay of a commit. A longer delay would make the request time out. */
const HOLD_MS_MAX = 3_500;
/**
 * The minimum delay of a commit. The measured job delay can be shorter than the polling interval, if both sample
 * requests came right before a poll.
 */
const HOLD_MS_MIN = 800;
const COMMITS_MAX = { quick: 3, usual: 8 };

export default workScenario({
  id: "work-slow-commit",
  title: "The commit of a request is slow or refused while a worker waits for its job",
  requirement: "The work of an operation happens once, and only after its request has committed",
  yield: 5,

  faultsOf(work, context) {
    const most = COMMITS_MAX[context.isCoreOnly ? "quick" : "usual"];
    const { leaseMs } = context.contract;
    // Keeps the delay below the lease, because the database may end a transaction that is idle for that long.
    const holdMsMax = Math.min(HOLD_MS_MAX, leaseMs === "undocumented" ? Infinity : Math.round(0.75 * leaseMs));
    const ms = Math.min(Math.max(quietMsOf(work), HOLD_MS_MIN), holdMsMax);
    const slow = { fault: "slow-commit", ms } as const;
    const commits = phasesAt("before", "commit", work.commits, ({ isCommit }) => isCommit);
    // Unlike `commits`, this list includes the command that enqueues a job in Redis.
    const all = phasesAt("before", "commit", work.commits, () => true);
    return [
      ...spread(commits, most).map((phase) => ({ phase, fault: slow })),
      // Let a later operation commit first. An outbox relay that resumes from the highest id it has seen then skips
      // the delayed row.
      ...commits.slice(-1).map((phase) => ({ phase, fault: slow, isOvertaken: true as const })),
      ...spread(all, most).map((phase) => ({ phase, fault: { fault: "commit-refused" } as const })),
    ];
  },
  nothing: "no request commits anything in a store that Idemproof watches",
});
