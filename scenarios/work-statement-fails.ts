/** The store refuses each statement of a job in turn, reads too. Then the response to each of its commits is lost. */
import { NO_STATEMENT, phasesAt, spread, workScenario } from "../harness/operations/plan/work-faults.ts";

const FAULTS_MAX = { quick: 4, usual: 24 };

export default workScenario({
  id: "work-statement-fails",
  title: "Each statement of a job fails",
  requirement: "A job that fails at any statement comes back, and repeats no step that it had finished",
  yield: 1,

  faultsOf({ steps }, { isCoreOnly }) {
    const most = FAULTS_MAX[isCoreOnly ? "quick" : "usual"];
    const refused = phasesAt("before", "work", steps, (step) => !step.isPoll && (step.isPublished || !isCoreOnly));
    const lost = phasesAt("after", "work", steps, ({ isPublished }) => isPublished && !isCoreOnly);
    return [...spread(refused, most), ...spread(lost, most)].map((phase) => ({
      phase,
      fault: { fault: "worker-error" },
    }));
  },
  nothing: NO_STATEMENT,
});
