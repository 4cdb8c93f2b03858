/**
 * The database crashes and recovers. Some operations were completed before, and one is still running. If there are
 * several databases, each first crashes on its own.
 */

import type { FaultStep } from "../harness/model/run/fault.ts";
import type { PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, slowly, started } from "../harness/operations/plan/attempts.ts";
import { atEachDatabase } from "../harness/operations/plan/each-database.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { need } from "../harness/operations/plan/need.ts";
import { POSTGRES } from "../harness/operations/plan/needs.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";
import { operationsBefore } from "../harness/operations/plan/store-fault.ts";

const PHASE = "claimed";
/**
 * How long the running operation is delayed. It exceeds the recovery time, so the operation resumes after the database
 * is back.
 */
const LATE_MS = 400;
const LAST_RESPONDED = 5;

export default {
  id: "database-crash",
  title: "The database crashes after the responses",
  requirement: "After a database crash, a retry gets the response from before the crash and is not executed again",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "once-completed-always-completed"],
  yield: 4,
  faulty: true,
  isLong: true,
  needs: [
    POSTGRES,
    need(
      "`--database embedded`",
      ({ canCrashDatabase }) => canCrashDatabase,
      "Idemproof can crash only a database server that it starts itself (--database embedded)",
    ),
  ],

  plan: (context) => atEachDatabase(context, { fault: "database-crash" }, (fault, mark) => round(context, fault, mark)),
} satisfies Scenario;

function round(context: PlanContext, fault: FaultStep, mark: string): readonly Step[] {
  const { completed, running, begin } = operationsBefore(context, mark);
  // These operations are sent right before the crash, to detect commits that are acknowledged before they reach the
  // disk.
  const lastResponded = numbered(LAST_RESPONDED, attemptAt(context, context.endpoints[0].name, `last-answered${mark}`));
  const before = [...completed, ...lastResponded];
  const slow = slowEndpoint(context);
  const held = slow?.phases.includes(PHASE) ? placedAt(PHASE, { fault: "delay", ms: LATE_MS }, running) : [];
  return [
    { do: "persist", attempts: completed },
    ...underFaults(held, [
      ...(held.length > 0 ? [...started(slowly(running)), { do: "until-fired" } as const] : begin),
      { do: "send", attempts: lastResponded },
      { do: "during", fault, steps: [] },
      { do: "join" },
    ]),
    // Reads the database right after the recovery, before any client retries.
    { do: "observe" },
    { do: "persist", attempts: before },
    { do: "send", attempts: before },
    // Retry the running operation last, because its key may stay claimed for longer than the other keys are retained.
    ...(running.length > 0 ? [{ do: "persist", attempts: running } as const] : []),
    { do: "observe" },
  ];
}
