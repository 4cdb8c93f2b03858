/**
 * The fault grid has one scenario for each phase of an operation. Every fault that can strike at the phase strikes
 * there, each at an operation of its own. Then the clients retry until they have a final answer.
 */
import type { InvariantId } from "../model/run/invariant.ts";
import type { AttemptPlan, Plan, PlanContext, Scenario, Step } from "../model/run/scenario.ts";
import { onReplica, started } from "./attempts.ts";
import { noPlaceAt, type Place, placesAt } from "./failpoints.ts";
import type { Cell } from "./fault-cells.ts";
import { placedAt, underFaults } from "./fault-steps.ts";
import { takeoverLease, tooLongLease, waitableLease } from "./lease.ts";
import { warmUp } from "./warm-up.ts";

export interface PhaseFaults {
  /** The scenario's id. */
  readonly id: string;
  /**
   * The phases at which the faults strike. `anywhere`: they need no failpoint, and strike operations that call the
   * processor.
   */
  readonly phases: readonly string[] | "anywhere";
  /** The words that follow "Faults" in the title, such as "before the commit". */
  readonly when: string;
  readonly cells: readonly Cell[];
  readonly usesLinks?: boolean;
  /**
   * All phases of an endpoint are played together, since the faults strike quickly. Default: one phase after the other.
   */
  readonly together?: boolean;
  /** Steps that bring the operations to where their next attempt passes the phase. Default: none. */
  readonly before?: (operations: readonly AttemptPlan[], leaseMs: number) => readonly Step[];
}

/** A client does not wait longer for its first answer. */
const PATIENCE_MS = 400;
/** Faults of the kinds `alone` and `held` strike this replica. */
const STRUCK_REPLICA = 0;
/** The other clients ask here, if there is a second replica. */
const OTHER_REPLICA = 1;
/** Time for a replica that was frozen or delayed to finish what it still can. */
const AFTERMATH_MS = 400;
/** At each phase, a quick run plays this many cells of the kind `alone`. */
const QUICK_CELLS = 2;

const EXERCISES: readonly InvariantId[] = ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"];

export function faultsAt(faults: PhaseFaults): Scenario {
  const { id, when, usesLinks = false } = faults;
  return {
    id,
    title: `Faults ${when}`,
    requirement: `After any fault ${when}, a client that retries gets a final answer, and the operation took effect once`,
    exercises: EXERCISES,
    faulty: true,
    isLong: true,
    ...(usesLinks ? { usesLinks } : {}),
    plan: (context) => planOf(context, faults),
  };
}

/** A cell and the operation that it strikes. */
interface Strike {
  readonly cell: Cell;
  readonly phase: string;
  readonly attempt: AttemptPlan;
}

function planOf(context: PlanContext, { phases, cells, before, usesLinks, together }: PhaseFaults): Plan {
  const places = placesOf(context, phases);
  if (places.length === 0) return noPlace(context, phases);
  if (usesLinks && typeof context.links.client === "object") return context.links.client;
  const lease = waitableLease(context);
  // Most faults need no lease. A key that stays claimed after them is asked for beside the rest of the run.
  const needed = before === undefined ? tooLongLease(context) : takeoverLease(context);
  if (needed !== null && "skip" in needed) return needed;
  const leaseMs = "leaseMs" in lease ? lease.leaseMs : null;
  const able = cells.filter(({ needsLease }) => !needsLease || leaseMs !== null);
  const possible = places.flatMap((place) => strikesAt(place, able, context));
  const [first] = possible;
  if (first === undefined) {
    const reason = usesLinks ? Object.values(context.links).find((state) => typeof state === "object") : undefined;
    return reason ?? { skip: "none of the faults can strike this target" };
  }
  const strikes = [
    ...chosen(context, ofKind(possible, "alone")),
    ...ofKind(possible, "held"),
    ...ofKind(possible, "own"),
  ];
  // Played in groups, so that each key gets its final answer within its retention. Operations that need steps before
  // their phase have less time left, and are grouped by endpoint.
  const isByEndpoint = together ?? before !== undefined;
  const groupOf = ({ phase, attempt }: Strike): string => (isByEndpoint ? attempt.endpoint : phase);
  const groups = [...new Set(strikes.map(groupOf))];
  return [
    ...warmUp(context, first.attempt.endpoint),
    ...groups.flatMap((group) => {
      const ofGroup = strikes.filter((strike) => groupOf(strike) === group);
      return groupSteps(
        ofGroup,
        { leaseMs: leaseMs ?? 0, otherReplica: Math.min(OTHER_REPLICA, context.replicas - 1) },
        before,
      );
    }),
  ];
}

function placesOf(context: PlanContext, phases: PhaseFaults["phases"]): readonly Place[] {
  if (phases !== "anywhere") return placesAt(context, phases);
  const charging = context.endpoints.filter(({ isDownstream }) => isDownstream);
  return charging.map((endpoint) => ({ endpoint, phase: "anywhere" }));
}

function noPlace(context: PlanContext, phases: PhaseFaults["phases"]): { readonly skip: string } {
  return phases === "anywhere"
    ? { skip: "no operation calls the lab's processor (operations.<name>.downstream in the target file)" }
    : noPlaceAt(context, phases);
}

function strikesAt({ endpoint, phase }: Place, cells: readonly Cell[], context: PlanContext): readonly Strike[] {
  return cells
    .filter((cell) => cell.phases?.includes(phase) ?? true)
    .filter((cell) => cell.isPossible(context, endpoint, phase))
    .map((cell) => {
      const operation = `${endpoint.name} ${phase}: ${cell.name}`;
      return { cell, phase, attempt: { operation, endpoint: endpoint.name, caller: context.callers[0] } };
    });
}

function ofKind(strikes: readonly Strike[], kind: Cell["kind"]): readonly Strike[] {
  return strikes.filter(({ cell }) => cell.kind === kind);
}

/** All of them, or in a quick run a few that the seed chooses. */
function chosen({ takesTurns, random }: PlanContext, strikes: readonly Strike[]): readonly Strike[] {
  if (!takesTurns) return strikes;
  return strikes
    .map((strike) => ({ strike, order: random.next() }))
    .sort((one, other) => one.order - other.order)
    .slice(0, QUICK_CELLS)
    .map(({ strike }) => strike);
}

function groupSteps(
  strikes: readonly Strike[],
  { leaseMs, otherReplica }: { readonly leaseMs: number; readonly otherReplica: number },
  before: PhaseFaults["before"],
): readonly Step[] {
  const alone = ofKind(strikes, "alone");
  // A frozen replica cannot be struck a second time.
  const held = ofKind(strikes, "held").slice(0, 1);
  const own = ofKind(strikes, "own");
  const all = [...alone, ...held, ...own].map(({ attempt }) => attempt);
  return [
    ...(before?.(all, leaseMs) ?? []),
    ...oneAfterAnother(alone, leaseMs),
    ...under([...held, ...own], leaseMs, [
      ...started(struckOn(STRUCK_REPLICA, held)),
      ...started(struckOn(otherReplica, own)),
      ...(held.length + own.length > 0 ? [{ do: "wait", ms: PATIENCE_MS } as const] : []),
      { do: "persist", attempts: onReplica(otherReplica, all) },
    ]),
    { do: "join" },
    { do: "wait", ms: AFTERMATH_MS },
    // Every operation is finished, so that a retry gets the same answer as before, at once or after a short wait.
    { do: "persist", attempts: all },
    { do: "observe" },
  ];
}

/**
 * Strikes that end the replica are played as one, because a restart takes time: all operations but the last hang at the
 * phase, and the replica is killed when the last one arrives there.
 */
function oneAfterAnother(strikes: readonly Strike[], leaseMs: number): readonly Step[] {
  const single = (strike: Strike): readonly Step[] =>
    under([strike], leaseMs, [{ do: "send", attempts: struckOn(STRUCK_REPLICA, [strike]) }, { do: "observe" }]);
  const others = strikes.filter(({ cell }) => !cell.isLethal).flatMap(single);
  const lethal = strikes.filter(({ cell }) => cell.isLethal);
  const last = lethal.at(-1);
  if (last === undefined) return others;
  const waiting = lethal.slice(0, -1);
  if (waiting.length === 0) return [...others, ...single(last)];
  const hanging = waiting.flatMap(({ phase, attempt }) => placedAt(phase, { fault: "hang" }, [attempt]));
  return [
    ...others,
    ...underFaults(hanging, [
      { do: "start", attempts: struckOn(STRUCK_REPLICA, waiting) },
      { do: "until-struck" },
      ...single(last),
      { do: "join" },
    ]),
  ];
}

/**
 * The attempts that are struck. Their clients start to lose patience at the strike: a busy machine may reach the phase
 * late.
 */
function struckOn(replica: number, strikes: readonly Strike[]): readonly AttemptPlan[] {
  return strikes.map(({ attempt }) => ({
    ...attempt,
    replica,
    abortAfterMs: PATIENCE_MS,
    patientUntilStruck: true,
  }));
}

function under(strikes: readonly Strike[], leaseMs: number, steps: readonly Step[]): readonly Step[] {
  const faults = strikes.map(({ cell, phase, attempt: { operation } }) =>
    cell.step({ operation, phase, pass: 1 }, leaseMs),
  );
  return underFaults(faults, steps);
}
