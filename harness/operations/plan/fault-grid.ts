/**
 * The fault grid has one scenario for each phase of an operation. It injects every fault that is possible at the phase,
 * each into a separate operation. Then the clients retry until they have a final response.
 */

import type { LinkName } from "../../model/run/fault.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { CALL_PHASES } from "../../model/run/outbound.ts";
import { hasLongLease } from "../../model/run/retry-policy.ts";
import type { Need, Plan, PlanContext, Scenario } from "../../model/run/scenario.ts";
import { forCalls } from "./call-cells.ts";
import { everyPlaceAt, type Place, placesAt } from "./failpoints.ts";
import type { Cell } from "./fault-cells.ts";
import { type Approach, groupSteps, type Injection, withContinuing } from "./grid-steps.ts";
import { failpoint, link, PROCESSOR, PROCESSOR_LINK, SHORT_LEASE, TAKEOVER } from "./needs.ts";
import { wavesOf } from "./sizes.ts";
import { warmUp } from "./warm-up.ts";

export interface PhaseFaults extends Pick<Scenario, "yield"> {
  /** The scenario's id. */
  readonly id: string;
  /**
   * The phases at which faults are injected. With `anywhere`, the faults need no failpoint and hit operations that call
   * the processor.
   */
  readonly phases: readonly string[] | "anywhere";
  /** The words that follow "Faults" in the title, such as "before the commit". */
  readonly when: string;
  readonly cells: readonly Cell[];
  /** The network connection into which the faults are injected. */
  readonly link?: LinkName;
  /** Whether to test one endpoint at a time, each with all its phases. Default: all endpoints at once. */
  readonly together?: boolean;
  readonly before?: Approach;
  /** Additional phases that get only the cells from `core`. */
  readonly corePhases?: readonly string[];
  /** The cells that every run injects at this place, even a quick run or one with a long lease. Default: none. */
  readonly core?: (place: Place, context: PlanContext) => readonly Cell[];
}

const EXERCISES: readonly InvariantId[] = ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"];

export function faultsAt(faults: PhaseFaults): Scenario {
  const { id, when } = faults;
  return {
    id,
    title: `Faults ${when}`,
    requirement: `After any fault ${when}, a retry gets a final response, and the operation takes effect once`,
    exercises: EXERCISES,
    yield: faults.yield ?? 0,
    faulty: true,
    isLong: true,
    ...(faults.core && { isCore: (context: PlanContext) => coreInjections(context, faults).length > 0 }),
    usesLinks: faults.link !== undefined,
    needs: needsOf(faults),
    plan: (context) => planOf(context, faults),
  };
}

function needsOf(faults: PhaseFaults): readonly Need[] {
  const { phases, before, core } = faults;
  const leaseOutsideCore: Need = {
    text: `outside the core, ${SHORT_LEASE.text}`,
    unmet: (context) => (coreInjections(context, faults).length > 0 ? null : SHORT_LEASE.unmet(context)),
  };
  return [
    phases === "anywhere" ? PROCESSOR : failpoint(phases),
    ...(faults.link === undefined ? [] : [faults.link === "processor" ? PROCESSOR_LINK : link(faults.link)]),
    ...(before === undefined ? [] : [TAKEOVER]),
    core === undefined ? SHORT_LEASE : leaseOutsideCore,
  ];
}

function planOf(context: PlanContext, faults: PhaseFaults): Plan {
  const { phases, cells, before, together } = faults;
  const places = placesOf(context, phases);
  const core = coreInjections(context, faults);
  const isCoreOnly = core.length > 0 && (context.isCoreOnly || hasLongLease(context.contract));
  const others = isCoreOnly ? [] : places.flatMap((place) => injectsAt(place, cells, context));
  const injections = [...new Map([...others, ...core].map((one) => [one.attempt.operation, one])).values()];
  const [first] = injections;
  if (first === undefined) return { skip: "none of the faults applies to this service" };
  // Splits the operations into groups, so that each gets its final response before its key expires. Operations with
  // preparatory steps (`before`) have less time, so they are grouped by endpoint.
  const isByEndpoint = together ?? before !== undefined;
  const groupOf = ({ attempt }: Injection): string => (isByEndpoint && !isCoreOnly ? attempt.endpoint : "all");
  const isAtCalls = phases === "anywhere" || Object.values(CALL_PHASES).some((phase) => phases.includes(phase));
  const groups = [...new Set(injections.map(groupOf))].flatMap((group) =>
    wavesOf(
      withContinuing(injections.filter((one) => groupOf(one) === group)),
      (isAtCalls ? forCalls(context) : context).inFlightMax,
    ),
  );
  return [...warmUp(context, first.attempt.endpoint), ...groups.flatMap((group) => groupSteps(context, group, before))];
}

/** Core faults go to every endpoint, even to those with identical phases, because each has its own error handling. */
function coreInjections(context: PlanContext, { phases, core, corePhases = [] }: PhaseFaults): readonly Injection[] {
  const places = phases === "anywhere" ? placesOf(context, phases) : everyPlaceAt(context, [...phases, ...corePhases]);
  return places.flatMap((place) => injectsAt(place, core?.(place, context) ?? [], context));
}

function placesOf(context: PlanContext, phases: PhaseFaults["phases"]): readonly Place[] {
  if (phases !== "anywhere") return placesAt(context, phases);
  const charging = context.endpoints.filter(({ isDownstream }) => isDownstream);
  return charging.map((endpoint) => ({ endpoint, phase: "anywhere" }));
}

function injectsAt({ endpoint, phase }: Place, cells: readonly Cell[], context: PlanContext): readonly Injection[] {
  return cells
    .filter((cell) => cell.phases?.includes(phase) ?? true)
    .filter((cell) => cell.isPossible(context, endpoint, phase))
    .map((cell) => {
      const operation = `${endpoint.name} ${phase}: ${cell.name}`;
      return { cell, phase, attempt: { operation, endpoint: endpoint.name, caller: context.callers[0] } };
    });
}
