/** Injects one fault after another during a load, and measures the service's recovery time after each. */

import { randomOf } from "../core/random.ts";
import { settleAll } from "../core/settle-all.ts";
import { LOAD_SCENARIO } from "../model/run/scenario.ts";
import type { Micros } from "../model/target/operation.ts";
import { inject } from "../operations/faults/list.ts";
import type { Aim } from "./aimed-faults.ts";
import { type FaultId, isAimed, isOfRedis, type LoadFault, waysOf } from "./fault-list.ts";
import { RecoveryWatch } from "./figures/recovery-watch.ts";
import { type Bounds, injectAimed } from "./inject-aimed.ts";
import type { Disruption } from "./report/load-report.ts";
import { sleepUntil } from "./shapes/open-step.ts";
import type { PacedLoad } from "./shapes/running-load.ts";
import { latencyLimitOf } from "./thresholds.ts";

/** A fault lasts longer than the clients' timeout, so that they retry while it is active. */
const FAULT = { timeouts: 1.25, msMax: 10_000, shareMax: 1 / 4 };
const FIRST_AFTER_MS = 2_000;
const PAUSE_MS = 4_500;
/** Limits the number of faults, so a long soak test spreads them further apart. */
const FAULTS_MAX = 100;
/** The next fault waits at most this long for the service to recover. */
const RECOVERY_MS_MAX = 30_000;
/**
 * The timing of aimed faults, which end once they have hit their write or call. The shares are fractions of the load's
 * duration.
 */
const AIMED = {
  usualMs: 1_000,
  pauseMs: 1_500,
  lookMs: 250,
  comesBackMsMax: 10_000,
  untilShare: 0.9,
  repeatsShare: 1 / 3,
};

type Turn = Aim | (LoadFault & { readonly id: FaultId });

interface Span {
  readonly from: Micros;
  readonly durationMs: number;
}

/** Runs `traffic`, and the faults beside it. Every fault is healed when this settles. */
export async function injectFaults(load: PacedLoad, span: Span, traffic: () => Promise<unknown>): Promise<void> {
  await settleAll([traffic(), load.faults.length > 0 ? followSchedule(load, span) : undefined]);
}

/** Estimates how long a load must run to inject each fault once. */
export function neededMsOf(load: PacedLoad): number {
  const lastsMs = Math.min(load.plan.timeoutMs * FAULT.timeouts, FAULT.msMax);
  const timed = load.faults.filter((id) => !isAimed(id)).length;
  const aimedMs = load.aims.reduce((sum, aim) => sum + AIMED.usualMs + pauseMsAfter(aim, load), 0);
  return FIRST_AFTER_MS + aimedMs + (timed === 0 ? 0 : (timed - 1) * (lastsMs + PAUSE_MS) + 2 * lastsMs);
}

async function followSchedule(load: PacedLoad, { from, durationMs }: Span): Promise<void> {
  const { stage, meter, plan, signal } = load;
  const lastsMs = Math.min(plan.timeoutMs * FAULT.timeouts, FAULT.msMax, durationMs * FAULT.shareMax);
  const everyMs = Math.max(lastsMs + PAUSE_MS, durationMs / FAULTS_MAX);
  const turns = turnsOf(load);
  const watchFrom = (at: Micros): RecoveryWatch => new RecoveryWatch(at, latencyLimitOf(plan.thresholds));
  meter.recovery = watchFrom(from);
  /** The last fault, if the service was healthy before it and has not recovered yet. */
  let open: Disruption | null = null;
  const look = (): boolean => {
    const recoveryMs = meter.recovery?.recoveredAfterMs(stage.now()) ?? null;
    if (open !== null && recoveryMs !== null) Object.assign(open, { recovery: "recovered", recoveryMs });
    else if (open !== null && (stage.now() - meter.began) / 1000 - open.untilMs > RECOVERY_MS_MAX) {
      open.recovery = "not-recovered";
    }
    if (open?.recovery !== "unknown") open = null;
    return recoveryMs !== null;
  };
  const at = (ms: number): Micros => from + ms * 1000;
  const until = at(durationMs * AIMED.untilShare);
  const boundsNow = (): Bounds => ({
    until,
    repeatsUntil: Math.min(until, stage.now() + durationMs * AIMED.repeatsShare * 1000),
  });
  const onOver = (time: Micros): void => {
    meter.recovery = watchFrom(time);
  };
  let turn = turns.next().value;
  let atMs = Math.min(load.aims.length > 0 ? AIMED.pauseMs : FIRST_AFTER_MS, durationMs / 4);
  // A kill is instant, so it needs time only for the recovery.
  const hasTime = (): boolean =>
    "step" in turn ? atMs + (turn.id === "kill-replica" ? 1 : 2) * lastsMs <= durationMs : at(atMs) < until;
  for (let stepMs = everyMs; hasTime(); atMs += stepMs) {
    await sleepUntil(load, at(atMs));
    if (signal.aborted) break;
    const wasHealthy = look();
    if (open !== null || stage.now() > at(atMs + lastsMs)) continue;
    load.triedFaults.add(turn.id);
    const disruption = await ("step" in turn
      ? injectOne(load, turn, lastsMs, onOver)
      : aimOne(load, turn, boundsNow(), onOver));
    stepMs = "step" in turn ? everyMs : AIMED.lookMs;
    if (!("step" in turn)) atMs = (stage.now() - from) / 1000 + pauseMsAfter(turn, load) - stepMs;
    turn = turns.next().value;
    if (disruption === null) continue;
    load.disruptions.push(disruption);
    if (wasHealthy) open = disruption;
  }
  await sleepUntil(load, at(durationMs));
  look();
}

/** Waits until a job hit by this fault is redelivered. If the next fault came first, a lost job would prove nothing. */
function pauseMsAfter({ id }: Aim, { measured }: PacedLoad): number {
  const { comesBackMs = Infinity } = measured.target.file.work ?? {};
  const isDecided = (id === "kill-worker" || id === "job-write-refused") && comesBackMs <= AIMED.comesBackMsMax;
  return isDecided ? comesBackMs + AIMED.lookMs : AIMED.pauseMs;
}

/**
 * Yields every fault once, and then repeats. All shards get the same order. A short load has time for only a few, so
 * the most harmful come first: aimed faults, the kill of a replica, and the loss of keys. The others follow in a seeded order.
 */
function* turnsOf({ plan, faults, aims, stage, replicas }: PacedLoad): Generator<Turn, never> {
  const random = randomOf(plan.seed).fork("faults");
  const isFirst = (aim: Aim): boolean => aim.id !== "job-write-refused" && aims.find(({ id }) => id === aim.id) === aim;
  const timed = faults.filter((id) => !isAimed(id));
  const turnOf = (id: FaultId | undefined): readonly Turn[] => {
    const ways = id === undefined ? [] : waysOf(id, stage.running, random.below(replicas.length));
    const way = ways[random.below(ways.length)];
    return id === undefined || way === undefined ? [] : [{ ...way, id }];
  };
  for (let early = timed.filter((id) => id === "kill-replica" || isOfRedis(id)); ; early = []) {
    const left = timed.filter((id) => !early.includes(id));
    yield* aims.filter(isFirst);
    for (const id of early) yield* turnOf(id);
    yield* aims.filter((aim) => !isFirst(aim));
    while (left.length > 0) yield* turnOf(left.splice(random.below(left.length), 1)[0]);
  }
}

/**
 * Returns null if the fault had no effect, because the target does not use the link. A replica's restart counts as
 * recovery time.
 */
async function injectOne(
  load: PacedLoad,
  { step, label }: LoadFault,
  lastsMs: number,
  onOver: (at: Micros) => void,
): Promise<Disruption | null> {
  const { now, running } = load.stage;
  let from = now();
  const begin = () => {
    from = now();
    return inject(step, { controls: running.controls, replica: step.replica ?? 0, referenceOf: String });
  };
  const { heal } = await (isOfRedis(step.fault) ? load.clients.held.across(begin) : begin());
  const facts = { ...factsOf(step.fault, step.replica, from), ...("link" in step && { link: step.link }) };
  let until = now();
  try {
    load.windows?.recordFault({ ...facts, at: until, from, state: "injected" });
    const isInstant = step.fault === "kill-replica" || step.fault === "sessions-ended" || isOfRedis(step.fault);
    if (!isInstant) await sleepUntil(load, from + lastsMs * 1000);
    until = now();
    onOver(until);
  } catch (error) {
    await heal();
    throw error;
  }
  const { hasFired } = await heal();
  load.windows?.recordFault({ ...facts, at: now(), state: "healed" });
  return hasFired ? disruptionOf(load, { id: step.fault, label }, from, until) : null;
}

/** Returns null if the fault hit nothing. */
async function aimOne(
  load: PacedLoad,
  aim: Aim,
  bounds: Bounds,
  onOver: (at: Micros) => void,
): Promise<Disruption | null> {
  const { now } = load.stage;
  const from = now();
  const begun: ReturnType<typeof factsOf>[] = [];
  const aimedHit = await injectAimed(load, aim, bounds, (fault, replica) => {
    const facts = factsOf(fault, replica, from);
    begun.push(facts);
    load.windows?.recordFault({ ...facts, at: now(), from, state: "injected" });
  });
  const until = now();
  onOver(until);
  await aimedHit?.heal?.();
  for (const facts of begun) load.windows?.recordFault({ ...facts, at: now(), state: "healed" });
  return aimedHit && disruptionOf(load, { id: aim.id, label: aimedHit.label }, from, until);
}

function factsOf(fault: string, replica: number | null | undefined, from: Micros) {
  const id = `${LOAD_SCENARIO}/f${Math.round(from / 1000)}`;
  return { type: "fault", scenario: LOAD_SCENARIO, id, fault, replica: replica ?? null } as const;
}

function disruptionOf(
  { meter }: PacedLoad,
  names: Pick<Disruption, "id" | "label">,
  from: Micros,
  until: Micros,
): Disruption {
  const [atMs = 0, untilMs = 0] = [from, until].map((time) => Math.round((time - meter.began) / 1000));
  return { ...names, atMs, untilMs, recovery: "unknown", recoveryMs: null };
}
