/**
 * Makes the commit fail. Some clients that got a success retry, and others do not. If an operation has no failpoint
 * before its commit, the database rejects each write and each commit in turn.
 */

import type { AttemptPlan, Endpoint, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { both, either } from "../harness/operations/plan/need.ts";
import { failpoint, REFUSABLE_WRITES, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { refusedInTurn } from "../harness/operations/plan/refused-in-turn.ts";
import { continuing } from "../harness/operations/plan/stopping-clients.ts";

const PHASE = "before-commit";
/** The most clients of each kind: those that retry after a success, and those that do not. */
const SAMPLES_MAX = 2;
const REFUSED_WRITES = both(REFUSABLE_WRITES, SHORT_LEASE);

export default {
  id: "acknowledged-once",
  title: "The commit fails at the end of a request",
  requirement:
    "The service sends a success only after the commit: the effect and the key record " +
    "exist, and a retry gets the same response",
  exercises: ["acknowledged-effect-exists", "atomic-record-and-effect", "replay-is-identical"],
  yield: 17,
  faulty: true,
  isLong: true,
  needs: [either(failpoint([PHASE]), REFUSED_WRITES)],

  plan(context) {
    const { endpoints, samples } = context;
    const able = endpoints.filter(({ phases }) => phases.includes(PHASE));
    const local = able.find(({ isDownstream }) => !isDownstream);
    const charging = able.find(({ isDownstream }) => isDownstream);
    const others = endpoints.filter((endpoint) => !able.includes(endpoint) && !endpoint.writesNothing);
    const clients = (endpoint: Endpoint | undefined, word: string): readonly AttemptPlan[] => {
      if (endpoint === undefined) return [];
      const { name } = endpoint;
      return numbered(Math.min(samples, SAMPLES_MAX), attemptAt(context, name, `${name}-${word}`));
    };
    return [
      ...clients(local, "once").flatMap((client) => firedAndRead([client])),
      ...[local, charging].flatMap((endpoint) => {
        const again = clients(endpoint, "again").map(continuing);
        if (again.length === 0) return [];
        return [...firedAndRead(again), { do: "persist", attempts: again }, { do: "send", attempts: again }] as const;
      }),
      ...firedAndRead(clients(charging, "once")),
      ...(REFUSED_WRITES.unmet(context) === null ? refusedSteps(context, others) : []),
    ];
  },
} satisfies Scenario;

/** Makes the database refuse each write in turn. Only some clients of the first endpoint retry after a success. */
function refusedSteps(context: PlanContext, endpoints: readonly Endpoint[]): readonly Step[] {
  return [
    ...endpoints.flatMap((endpoint) =>
      refusedInTurn(context, endpoint, (plans) => untilResponse(plans, []), { word: "once" }),
    ),
    // These clients retry at once. Only one endpoint has them, because a stored error delays the final response for the
    // whole retention period.
    ...endpoints
      .slice(0, 1)
      .flatMap((endpoint) =>
        refusedInTurn(
          context,
          endpoint,
          (attempts) => untilResponse(attempts, [{ do: "send", attempts, only: "begun" }]),
          { word: "again", clientsOf: (attempt) => [continuing(attempt)] },
        ),
      ),
  ];
}

function untilResponse(attempts: readonly AttemptPlan[], meanwhile: readonly Step[]): readonly Step[] {
  return [{ do: "observe" }, ...meanwhile, { do: "persist", attempts, only: "unanswered" }, { do: "observe" }];
}

/**
 * Fails the commit, and reads the database right away. After the lease, another request could take over the key and
 * hide the damage.
 */
function firedAndRead(attempts: readonly AttemptPlan[]): readonly Step[] {
  if (attempts.length === 0) return [];
  return [
    ...underFaults(placedAt(PHASE, { fault: "throw" }, attempts), [{ do: "persist", attempts }]),
    { do: "observe" },
  ];
}
