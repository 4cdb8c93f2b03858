/**
 * Plans faults in the background work that follows a response. Each fault gets its own operation, and they run one at a
 * time.
 */

import type { FaultStep } from "../../model/run/fault.ts";
import { phaseOfPoint } from "../../model/run/outbound.ts";
import type { AttemptPlan, Endpoint, Need, PlanContext, Scenario, Step } from "../../model/run/scenario.ts";
import { phaseOfWork, quietMsOf, type Work, type WorkPosition, type WorkStep } from "../../model/run/work.ts";
import { attemptAt } from "./attempts.ts";

export interface WorkFault {
  readonly fault: FaultStep;
  readonly phase: string;
  /** Set if a later operation commits while the fault pauses this one. */
  readonly isOvertaken?: true;
}

interface WorkScenario
  extends Pick<Scenario, "id" | "title" | "requirement" | "yield" | "isLong" | "isCore" | "needs"> {
  readonly faultsOf: (work: Work, context: PlanContext, endpoint: Endpoint) => readonly WorkFault[];
  /** The skip reason to use if there are no faults to inject. */
  readonly nothing: string;
}

const WORK: Need = {
  text: "`start`, and work after the response",
  unmet({ endpoints, canKill }) {
    if (endpoints.some(({ work }) => work !== undefined)) return null;
    return canKill
      ? { skip: "no operation is known to have a job that follows its response", kind: "no-work" }
      : { skip: "Idemproof did not start the service, so it cannot reach its workers (start)", kind: "not-started" };
  },
};

export const SEVERAL_WORKERS: Need = {
  text: "two replicas, or `work.several`",
  unmet({ endpoints }) {
    const all = endpoints.flatMap(({ work }) => work ?? []);
    // It is enough if one step can run in several workers, such as the consumer behind an outbox's single relay.
    if (all.some(({ steps }) => steps.some(({ hasRival }) => hasRival))) return null;
    const names = [...new Set(all.flatMap(({ single }) => single))].join(", ");
    if (names !== "")
      return {
        skip: `only one process does this work. If several may run, add work.several: [${names}]`,
        kind: "one-worker",
      };
    return all.some(({ steps }) => steps.length > 0)
      ? { skip: "the work runs inside the only replica (start.replicas)", kind: "one-replica" }
      : { skip: NO_STATEMENT, kind: "no-such-step" };
  },
};

export const NO_STATEMENT = "the work sends no statement to a store that Idemproof watches";

export function lateCallPhases({ callPoints = [] }: Endpoint, position: WorkPosition): readonly string[] {
  return callPoints.flatMap((point) => (point.isAwaited ? [] : phaseOfPoint(position, point)));
}

export function phasesAt(
  position: WorkPosition,
  list: "work" | "commit",
  steps: readonly WorkStep[],
  fits: (step: WorkStep, index: number) => boolean,
): readonly string[] {
  return steps.flatMap((step, index) => (fits(step, index) ? phaseOfWork(position, list, index) : []));
}

/** Picks at most `most` evenly spaced items, including the first and the last. */
export function spread<One>(all: readonly One[], most: number): readonly One[] {
  if (all.length <= most) return all;
  const chosen = new Set(Array.from({ length: most }, (_, turn) => Math.round((turn * (all.length - 1)) / (most - 1))));
  return all.filter((_, index) => chosen.has(index));
}

/** Builds a scenario that injects faults into the work of each operation. */
export function workScenario({ faultsOf, nothing, needs = [], ...facts }: WorkScenario): Scenario {
  return {
    ...facts,
    exercises: [],
    faulty: true,
    usesStoreProxy: true,
    usesWork: true,
    needs: [WORK, ...needs],
    plan(context) {
      const steps = context.endpoints.flatMap((endpoint) => {
        const { name, work } = endpoint;
        if (work === undefined) return [];
        return faultsOf(work, context, endpoint).flatMap((one) => {
          const operation = `${name} ${one.phase}: ${one.fault.fault}${one.isOvertaken ? ", overtaken" : ""}`;
          return stepsOf(one, attemptAt(context, name, operation), work);
        });
      });
      return steps.length > 0 ? [{ do: "settle", quietMs: 0 }, ...steps] : { skip: nothing, kind: "no-such-step" };
    },
  };
}

/**
 * Builds the steps for one fault. The client retries only if it has no final response, because another retry could redo
 * lost work and hide the loss.
 */
function stepsOf({ fault, phase, isOvertaken }: WorkFault, attempt: AttemptPlan, work: Work): readonly Step[] {
  const attempts = [attempt];
  const settle = { do: "settle", quietMs: quietMsOf(work) } as const;
  const paused: readonly Step[] = fault.fault === "pause-worker" ? [{ ...settle, untilBack: true }] : [];
  const held: readonly Step[] = fault.fault === "slow-worker" ? [{ do: "wait", ms: fault.ms }] : [];
  const later = { ...attempt, operation: `${attempt.operation} by this one` };
  const overtaking: readonly Step[] = isOvertaken ? [{ do: "start", attempts: [later], until: "final" }] : [];
  return [
    {
      do: "during",
      fault: { ...fault, at: { operation: attempt.operation, endpoint: attempt.endpoint, phase, pass: 1 } },
      steps: [{ do: "start", attempts }, { do: "until-fired" }, ...paused, ...held, ...overtaking],
    },
    { do: "join" },
    { do: "persist", attempts, only: "unanswered" },
    settle,
  ];
}
