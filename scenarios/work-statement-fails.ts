/** The store refuses each statement of a job in turn, reads too. Then the response to each of its commits is lost. */
import type { Scenario } from "../harness/model/run/scenario.ts";
import { NO_STATEMENT, phasesAt, spread, WORK, workPlan } from "../harness/operations/plan/work-faults.ts";

const FAULTS_MAX = { quick: 4, usual: 24 };

const scenario: Scenario = {
  id: "work-statement-fails",
  title: "Each statement of a job fails",
  requirement: "A job that fails at any statement comes back, and repeats no step that it had finished",
  exercises: [],
  faulty: true,
  usesStoreProxy: true,
  usesWork: true,
  yield: 1,
  needs: [WORK],

  plan(context) {
    const { isCoreOnly } = context;
    const most = FAULTS_MAX[isCoreOnly ? "quick" : "usual"];
    return workPlan(
      context,
      ({ steps }) => {
        const refused = phasesAt("before", "work", steps, (step) => !step.isPoll && (step.isPublished || !isCoreOnly));
        const lost = phasesAt("after", "work", steps, ({ isPublished }) => isPublished && !isCoreOnly);
        return [...spread(refused, most), ...spread(lost, most)].map((phase) => ({
          phase,
          fault: { fault: "worker-error" },
        }));
      },
      NO_STATEMENT,
    );
  },
};

export default scenario;
