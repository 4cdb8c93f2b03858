/** Kills and restarts the process that runs a job, between each two of the job's durable steps. */
import { lateCallPhases, phasesAt, spread, workScenario } from "../harness/operations/plan/work-faults.ts";

const KILLS_MAX = { quick: 4, usual: 16 };

export default workScenario({
  id: "work-killed",
  title: "The worker is killed in the middle of a job",
  requirement: "The job of a killed worker comes back, and repeats no step that it had finished",
  yield: 4,

  faultsOf({ steps }, { isCoreOnly }, endpoint) {
    const most = KILLS_MAX[isCoreOnly ? "quick" : "usual"];
    // Find the job's first statement. By then the worker has taken the job, even from a queue that Idemproof cannot
    // observe.
    const first = steps.findIndex(({ isPoll, isCommit }) => !isPoll && !isCommit);
    const taken = steps.slice(0, first).some(({ isPublished }) => isPublished) ? -1 : first;
    const statements = [
      ...phasesAt("before", "work", steps, (_, index) => index === taken),
      ...phasesAt("after", "work", steps, ({ isPublished }) => isPublished),
    ];
    const calls = spread(lateCallPhases(endpoint, "after"), isCoreOnly ? 2 : most);
    return [...spread(statements, most), ...calls].map((phase) => ({ phase, fault: { fault: "kill-worker" } }));
  },
  nothing: "the work has no statement or call at which a fault can be placed",
});
