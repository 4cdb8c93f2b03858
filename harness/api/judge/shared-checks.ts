/** The checks of operations that the judge of journeys calls. */

import type { SharedChecks } from "../../journeys/judge/judge-journeys.ts";
import { RESPONSE_INVARIANTS } from "../../model/run/contract-checks.ts";
import { hasRoutes } from "../../model/run/route-group.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { unjudgedRowReasons } from "../../operations/judge/owner-rule-reasons.ts";
import { operationReasons } from "../../operations/judge/run-reasons.ts";
import { judgeScenario, scenarioVerdict } from "../../operations/judge/scenario-verdict.ts";

const keyInvariants = invariants.filter(({ id }) => RESPONSE_INVARIANTS.some((one) => one === id));
/** Each trial of a journey restores a checkpoint, so it uses up no quota. */
const NO_EXHAUSTION = new Set<string>();

export const SHARED_CHECKS: SharedChecks = {
  keyInvariants,
  ofKeys: (history, run) => judgeScenario(history, keyInvariants, run, NO_EXHAUSTION, () => {}),
  ofRequests: (history, reasons) => scenarioVerdict(history, [], NO_EXHAUSTION, reasons),
  ofRun: (run, scenarios) => [
    ...operationReasons(run, scenarios),
    // The trials of routes check the rules themselves.
    ...unjudgedRowReasons(scenarios.filter(({ history }) => !hasRoutes(history))),
  ],
};
