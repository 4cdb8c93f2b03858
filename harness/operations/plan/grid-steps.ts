import { assumedLeaseMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { onReplica, otherReplica, started, times } from "./attempts.ts";
import type { Cell } from "./fault-cells.ts";
import { failing } from "./fault-cells.ts";
import { placedAt, underFaults } from "./fault-steps.ts";
import { continuing, twinOf } from "./stopping-clients.ts";

/** A fault (`cell`), with the phase and the operation into which it is injected. */
export interface Injection {
  readonly cell: Cell;
  readonly phase: string;
  readonly attempt: AttemptPlan;
}

/** Builds preparatory steps, so that the next attempt of each operation reaches the fault's phase. */
export type Approach = (operations: readonly AttemptPlan[], leaseMs: number) => readonly Step[];

/** The client's timeout for its first response. */
const CLIENT_TIMEOUT_MS = 400;
/** Faults of the kinds `alone` and `held` are injected into this replica. */
const FAULTY_REPLICA = 0;
/** How long to wait for a paused or delayed replica to finish its work. A replica that failed or died needs no wait. */
const AFTERMATH_MS = 400;
/**
 * The maximum number of operations that share one kill. Each holds a connection while it waits, and a pool may be
 * small.
 */
const OPERATIONS_PER_KILL = 4;

/**
 * Adds or marks the operations that are resent after they succeed (see `Cell.continues`). Call it before splitting the
 * injections into groups.
 */
export function withContinuing(injections: readonly Injection[]): readonly Injection[] {
  return injections.flatMap((injection) => {
    const { cell, attempt } = injection;
    if (cell.continues === "own") return { ...injection, attempt: continuing(attempt) };
    return cell.continues === "twin" ? [injection, twinInjection(injection)] : injection;
  });
}

/**
 * Builds the steps for a group of injections. A fault of kind `alone` is slow, so it hits one operation, whose client
 * stops at its first success. A twin operation gets the fault too only if the service succeeded despite it, because the
 * key's record may then have been lost.
 */
export function groupSteps(context: PlanContext, injections: readonly Injection[], before?: Approach): readonly Step[] {
  const leaseMs = assumedLeaseMs(context.contract);
  const other = otherReplica(context);
  const alone = ofKind(injections, "alone");
  // Use only one such fault, because a paused replica cannot take a second.
  const held = ofKind(injections, "held").slice(0, 1);
  const own = ofKind(injections, "own");
  // A failure at a statement can cut a connection that requests share, so these requests go one at a time.
  const inTurn = own.filter(({ cell }) => cell === failing && context.seesStatements);
  const atOnce = own.filter((injection) => !inTurn.includes(injection));
  const all = [...alone, ...held, ...own].map(({ attempt }) => attempt);
  const twinned = before === undefined ? alone : [];
  const twins = twinned.map(({ attempt }) => twinOf(attempt));
  const twinRetries: readonly Step[] = twins.length > 0 ? [{ do: "persist", attempts: twins, only: "begun" }] : [];
  return [
    ...(before?.(all, leaseMs) ?? []),
    ...oneAfterAnother(alone, leaseMs),
    ...twinned.flatMap((injection) => twinAfterSuccess(injection, leaseMs)),
    ...under([...held, ...own], leaseMs, [
      ...(inTurn.length > 0 ? [{ do: "send", attempts: firedOn(other, inTurn) } as const] : []),
      ...started(firedOn(FAULTY_REPLICA, held)),
      ...started(firedOn(other, atOnce)),
      ...(held.length + atOnce.length > 0 ? [{ do: "wait", ms: CLIENT_TIMEOUT_MS } as const] : []),
      { do: "persist", attempts: onReplica(other, all) },
    ]),
    { do: "join" },
    ...twinRetries,
    ...(injections.every(({ cell }) => cell === failing || cell.isLethal)
      ? []
      : [{ do: "wait", ms: AFTERMATH_MS } as const]),
    // Retry once more. All operations have finished, so each should get its earlier response, at once or after a short
    // wait.
    ...twinRetries,
    { do: "persist", attempts: all },
    { do: "observe" },
  ];
}

function oneAfterAnother(injections: readonly Injection[], leaseMs: number): readonly Step[] {
  const lethal = injections.filter(({ cell }) => cell.isLethal);
  const kills = times(Math.ceil(lethal.length / OPERATIONS_PER_KILL), (number) =>
    lethal.slice((number - 1) * OPERATIONS_PER_KILL, number * OPERATIONS_PER_KILL),
  );
  return [
    ...injections.filter(({ cell }) => !cell.isLethal).flatMap((injection) => single(injection, leaseMs)),
    ...kills.flatMap((kill) => oneKill(kill, leaseMs)),
  ];
}

function single(injection: Injection, leaseMs: number): readonly Step[] {
  return under([injection], leaseMs, [
    { do: "send", attempts: firedOn(FAULTY_REPLICA, [injection]) },
    { do: "observe" },
  ]);
}

function twinAfterSuccess(injection: Injection, leaseMs: number): readonly Step[] {
  const steps = single(twinInjection(injection), leaseMs);
  return steps.map((step) => ({ ...step, afterSuccessOf: injection.attempt.operation }));
}

function twinInjection(injection: Injection): Injection {
  return { ...injection, attempt: twinOf(injection.attempt) };
}

/**
 * Operations share a kill, because a restart takes time: all but the last hang at the phase, and the replica is killed
 * when the last one arrives there.
 */
function oneKill(injections: readonly Injection[], leaseMs: number): readonly Step[] {
  const kill = injections.slice(-1).flatMap((last) => single(last, leaseMs));
  const waiting = injections.slice(0, -1);
  if (waiting.length === 0) return kill;
  const hanging = waiting.flatMap(({ phase, attempt }) => placedAt(phase, { fault: "hang" }, [attempt]));
  return underFaults(hanging, [
    { do: "start", attempts: firedOn(FAULTY_REPLICA, waiting) },
    { do: "until-fired" },
    ...kill,
    { do: "join" },
  ]);
}

/**
 * The attempts that get a fault. Their timeout starts when the fault fires, because a busy machine may reach the phase
 * late.
 */
function firedOn(replica: number, injections: readonly Injection[]): readonly AttemptPlan[] {
  return injections.map(({ attempt }) => ({
    ...attempt,
    replica,
    abortAfterMs: CLIENT_TIMEOUT_MS,
    waitsUntilFired: true,
  }));
}

function under(injections: readonly Injection[], leaseMs: number, steps: readonly Step[]): readonly Step[] {
  const faults = injections.map(({ cell, phase, attempt: { operation } }) =>
    cell.step({ operation, phase, pass: 1 }, leaseMs),
  );
  return underFaults(faults, steps);
}

function ofKind(injections: readonly Injection[], kind: Cell["kind"]): readonly Injection[] {
  return injections.filter(({ cell }) => cell.kind === kind);
}
