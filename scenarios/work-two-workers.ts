/**
 * Two polling workers find the same job. The first worker's query result is delayed until the second has had time to
 * poll. No lease can expire meanwhile, because the first has not committed a claim yet.
 */
import { quietMsOf } from "../harness/model/run/work.ts";
import { phasesAt, SEVERAL_WORKERS, spread, workScenario } from "../harness/operations/plan/work-faults.ts";

const HOLDS_MAX = { quick: 2, usual: 6 };

export default workScenario({
  id: "work-two-workers",
  title: "Two workers find the same job",
  requirement: "If two workers look for a job at the same time, only one of them does its work",
  yield: 2,
  needs: [SEVERAL_WORKERS],

  faultsOf(work, context) {
    const { steps } = work;
    const claim = steps.findIndex(({ isPublished }) => isPublished);
    const phases = phasesAt("after", "work", steps, ({ hasRival }, index) => hasRival && index < claim);
    const fault = { fault: "slow-worker", ms: quietMsOf(work) } as const;
    return spread(phases, HOLDS_MAX[context.isCoreOnly ? "quick" : "usual"]).map((phase) => ({ phase, fault }));
  },
  nothing: "a worker takes its job in one command, which no other worker can interrupt",
});
