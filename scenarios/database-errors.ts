/**
 * The database rejects a statement with a serialization failure, a deadlock, or a timeout. Or it does not respond for a
 * while, so that every connection of the pool is busy. The errors are injected at the first write, and also at the
 * phases of a target that has failpoints.
 */

import type { PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { atAllEndpoints } from "../harness/operations/plan/attempts.ts";
import { databaseErrorCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";
import { planIfPossible } from "../harness/operations/plan/need.ts";
import { POSTGRES } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";

const ERRORS = ["serialization-failure", "deadlock", "statement-timeout"] as const;
/** The number of concurrent keys per replica. It exceeds the size of a typical connection pool. */
const KEYS_PER_POOL = 24;
const EXHAUSTED_MS = 300;

const placed = faultsAt({
  id: "database-errors",
  phases: ["claimed", "intent-recorded", "before-completion", "before-commit"],
  when: "reported by the database",
  cells: databaseErrorCells,
  together: true,
});

export default {
  ...placed,
  requirement: "A statement that the database rejects has no effect, and a client that retries gets a final response",
  needs: [POSTGRES],

  plan(context) {
    const atPhases = planIfPossible(placed, context);
    return [
      ...firstStatements(context),
      ...poolExhausted(context),
      ...("skip" in atPhases || "lacking" in atPhases ? [] : atPhases),
    ];
  },
} satisfies Scenario;

/**
 * Injects each error at the first write, one endpoint at a time. Otherwise, with slow handlers, early keys would expire
 * before their retries.
 */
function firstStatements({ endpoints, callers }: PlanContext): readonly Step[] {
  return endpoints.flatMap(({ name: endpoint, writesNothing }): readonly Step[] => {
    if (writesNothing) return [];
    const fired = ERRORS.flatMap((fault) =>
      withTwin({ operation: `${endpoint}: ${fault}`, endpoint, caller: callers[0] }).map((attempt) => ({
        fault,
        attempt,
      })),
    );
    const attempts = fired.map(({ attempt }) => attempt);
    return [
      ...fired.map(
        ({ fault, attempt }): Step => ({
          do: "during",
          fault: { fault },
          steps: [{ do: "send", attempts: [attempt] }],
        }),
      ),
      { do: "persist", attempts },
      { do: "send", attempts },
    ];
  });
}

/**
 * Exhausts the connection pool. Each key is sent twice, so that a duplicate waits for a connection while the first
 * attempt holds one.
 */
function poolExhausted(context: PlanContext): readonly Step[] {
  const { replicas } = context;
  const attempts = atAllEndpoints(context, keysAtOnce(context, KEYS_PER_POOL * replicas), "pool");
  return [
    {
      do: "during",
      fault: { fault: "connections-exhausted" },
      steps: [
        { do: "start", attempts: [...attempts, ...attempts] },
        { do: "wait", ms: EXHAUSTED_MS },
      ],
    },
    { do: "join" },
    { do: "persist", attempts },
    { do: "send", attempts: attempts.slice(0, replicas) },
    { do: "observe" },
  ];
}
