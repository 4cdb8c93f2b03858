/** Injects one fault after another while a load runs, and measures how long the service needs after each. */

import { randomOf } from "../core/random.ts";
import { settleAll } from "../core/settle-all.ts";
import { inject } from "../faults/list.ts";
import { LOAD_SCENARIO } from "../model/run/scenario.ts";
import type { Micros } from "../model/target/operation.ts";
import type { Disruption } from "../report/load-report.ts";
import { type FaultId, type LoadFault, waysOf } from "./fault-list.ts";
import { RecoveryWatch } from "./figures/recovery-watch.ts";
import { sleepUntil } from "./shapes/open-step.ts";
import type { RunningLoad } from "./shapes/running-load.ts";
import { latencyLimitOf } from "./thresholds.ts";

/** A fault outlasts the timeout of the clients, so that they retry while it is there. */
const FAULT = { timeouts: 1.25, msMax: 10_000, shareMax: 1 / 4 };
const FIRST_AFTER_MS = 2_000;
const PAUSE_MS = 4_500;
/** A soak has its faults further apart. */
const FAULTS_MAX = 100;
/** Until then, the next fault waits for the service. */
const RECOVERY_MS_MAX = 30_000;

interface Span {
  readonly from: Micros;
  readonly durationMs: number;
}

/** Runs `traffic`, and the faults beside it. Every fault is healed when this settles. */
export async function injectFaults(load: RunningLoad, span: Span, traffic: () => Promise<unknown>): Promise<void> {
  await settleAll([traffic(), load.faults.length > 0 ? followSchedule(load, span) : undefined]);
}

/** Names the faults whose turn never came. Null: each had its turn. */
export function untriedFaultsNote({ faults, triedFaults, plan }: RunningLoad): string | null {
  const untried = faults.filter((id) => !triedFaults.has(id));
  if (untried.length === 0) return null;
  const lastsMs = Math.min(plan.timeoutMs * FAULT.timeouts, FAULT.msMax);
  const neededMs = FIRST_AFTER_MS + (faults.length - 1) * (lastsMs + PAUSE_MS) + 2 * lastsMs;
  const advice = `All need ${Math.ceil(neededMs / 1000)} s, and more if the service recovers slowly. --fault chooses among them`;
  return `the load had no time for the fault${untried.length === 1 ? "" : "s"} ${untried.join(", ")}. ${advice}`;
}

async function followSchedule(load: RunningLoad, { from, durationMs }: Span): Promise<void> {
  const { stage, meter, plan, signal } = load;
  const lastsMs = Math.min(plan.timeoutMs * FAULT.timeouts, FAULT.msMax, durationMs * FAULT.shareMax);
  const everyMs = Math.max(lastsMs + PAUSE_MS, durationMs / FAULTS_MAX);
  const faults = faultsOf(load);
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
  for (let atMs = Math.min(FIRST_AFTER_MS, durationMs / 4); atMs + 2 * lastsMs <= durationMs; atMs += everyMs) {
    await sleepUntil(load, from + atMs * 1000);
    if (signal.aborted) break;
    const wasHealthy = look();
    if (open !== null || stage.now() > from + (atMs + lastsMs) * 1000) continue;
    const fault = faults.next().value;
    load.triedFaults.add(fault.id);
    const disruption = await injectOne(load, fault, lastsMs, (at) => {
      meter.recovery = watchFrom(at);
    });
    if (disruption === null) continue;
    load.disruptions.push(disruption);
    if (wasHealthy) open = disruption;
  }
  await sleepUntil(load, from + durationMs * 1000);
  look();
}

/**
 * Every kind once, in a seeded order, and then again. All shards get the same. A short load has time for few, so the
 * first is a kill: it does the most harm.
 */
function* faultsOf({ plan, faults, stage, replicas }: RunningLoad): Generator<LoadFault & { id: FaultId }, never> {
  const random = randomOf(plan.seed).fork("faults");
  for (let kill = faults.indexOf("kill-replica"); ; ) {
    for (const left = [...faults]; left.length > 0; kill = -1) {
      const [id] = left.splice(kill >= 0 ? kill : random.below(left.length), 1);
      const ways = id === undefined ? [] : waysOf(id, stage.running, random.below(replicas.length));
      const way = ways[random.below(ways.length)];
      if (id !== undefined && way !== undefined) yield { ...way, id };
    }
  }
}

/** Null: it had no effect, because the target does not use the link. The restart of a replica counts as recovery. */
async function injectOne(
  load: RunningLoad,
  { step, label }: LoadFault,
  lastsMs: number,
  onOver: (at: Micros) => void,
): Promise<Disruption | null> {
  const { stage, windows, meter } = load;
  const { now, running } = stage;
  const from = now();
  const facts = {
    type: "fault",
    scenario: LOAD_SCENARIO,
    id: `${LOAD_SCENARIO}/f${Math.round(from / 1000)}`,
    fault: step.fault,
    replica: step.replica ?? null,
    ...("link" in step && { link: step.link }),
  } as const;
  const { heal } = await inject(step, { controls: running.controls, replica: step.replica ?? 0, referenceOf: String });
  let until = now();
  try {
    windows.recordFault({ ...facts, at: until, from, state: "injected" });
    if (step.fault !== "kill-replica" && step.fault !== "sessions-ended") await sleepUntil(load, from + lastsMs * 1000);
    until = now();
    onOver(until);
  } catch (error) {
    await heal();
    throw error;
  }
  const { hasFired } = await heal();
  windows.recordFault({ ...facts, at: now(), state: "healed" });
  const [atMs = 0, untilMs = 0] = [from, until].map((time) => Math.round((time - meter.began) / 1000));
  return hasFired ? { id: step.fault, label, atMs, untilMs, recovery: "unknown", recoveryMs: null } : null;
}
