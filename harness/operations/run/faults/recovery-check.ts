/**
 * After a scenario with faults, sends fresh operations to each replica to check that it has recovered. One check at the
 * end of the run is not enough, because later scenarios restart the replicas and hide the damage.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../../core/settle-all.ts";
import { isAboutTheCaller, lateFailures, type Probe, recoversWithinMs } from "../../../model/run/recovery.ts";
import { isFinal, isThrottled, isToldToWait, retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan, Step } from "../../../model/run/scenario.ts";
import {
  AFTERMATH_MS,
  LATE_FAILURES_MIN,
  RECOVERED_STREAK,
  RECOVERED_STREAK_MAX,
} from "../../../model/run/tolerances.ts";
import { scaled } from "../../plan/sizes.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import { isAcknowledged, type Sender } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import type { RecoveryOperations } from "./recovery-operations.ts";

/** The number of probe requests sent concurrently, so that they need several connections of the service's pool. */
const WAVE = 4;
/** The pause after a failed probe request. It limits how many requests a broken replica gets. */
const PAUSE_MS = 250;
/** The check gives up if it has no result this long after the allowed recovery time. */
const OVERTIME_MS = 45_000;

interface Parts {
  readonly stage: Stage;
  readonly scenario: string;
  readonly builder: AttemptBuilder;
  readonly sender: Sender;
  readonly operations: RecoveryOperations;
  run(steps: readonly Step[]): Promise<void>;
}

interface Sent extends Probe {
  readonly id: string;
  readonly plan: AttemptPlan;
  readonly hasSucceeded: boolean;
}

/** The probe requests sent to one replica so far. */
interface Probing {
  readonly replica: number;
  readonly deadConnections: number;
  readonly sent: readonly Sent[];
  readonly hasRecovered: boolean;
  /** How many of the first requests were sent concurrently. */
  readonly together: number;
}

/**
 * Probes each replica and records whether it has recovered. `cut` holds the number of connections that the scenario cut
 * at each replica.
 */
export async function checkRecovery(parts: Parts, cut: readonly number[]): Promise<void> {
  const { stage, scenario, sender } = parts;
  const { state } = stage;
  if (state.isBroken || sender.callers.size === 0) return;
  const all = stage.running.urls.map(
    (_, replica): Probing => ({
      replica,
      deadConnections: cut[replica] ?? 0,
      sent: [],
      hasRecovered: false,
      together: 0,
    }),
  );
  if (!state.hasCollidingProbes) {
    await settleAll(all.map(async (one) => (all[one.replica] = await probe(parts, one, "together"))));
  }
  for (const one of all) {
    const done = one.hasRecovered ? one : await probeAlone(parts, one);
    all[one.replica] = done;
    const { sent, ...found } = done;
    const check = { ...found, attempts: sent.map(({ id }) => id) };
    stage.journal.record({ type: "recovery", at: stage.now(), scenario, check });
    if (!done.hasRecovered) state.isBroken = true;
  }
  await settleAll(all.map(async ({ sent, hasRecovered }) => hasRecovered && retry(parts, sent.filter(hasFailed))));
  if (parts.operations.failure !== null && !state.isBroken) throw parts.operations.failure;
}

/**
 * Sends probes one at a time. Concurrent probes can conflict, as under `serializable`, so their failures alone prove
 * nothing.
 */
async function probeAlone(parts: Parts, before: Probing): Promise<Probing> {
  const { state } = parts.stage;
  if (before.sent.length > 0 && !lateIn(parts, before).some(({ outcome }) => outcome.kind === "responded"))
    return before;
  const after = await probe(parts, before, "alone");
  if (after.hasRecovered && !after.sent.slice(before.sent.length).some(hasFailed)) state.hasCollidingProbes = true;
  return after;
}

function lateIn({ stage }: Parts, { sent, deadConnections }: Probing): readonly Sent[] {
  return lateFailures(sent.filter(hasFailed), deadConnections, recoversWithinMs(stage.target.file.patienceMs));
}

async function probe(parts: Parts, before: Probing, how: "together" | "alone"): Promise<Probing> {
  const { now, signal, target, load = {} } = parts.stage;
  const { replica, deadConnections } = before;
  const deadline = (before.sent[0]?.invokedAt ?? now()) + recoversWithinMs(target.file.patienceMs) * 1000;
  const end = Math.max(deadline, now()) + OVERTIME_MS * 1000;
  // Send fewer probes in a smaller run, because the service has opened fewer connections.
  const waveSize = scaled(load, WAVE, WAVE / 2);
  const streakAfterCut = scaled(load, RECOVERED_STREAK, RECOVERED_STREAK / 2);
  const streakMin = Math.max(deadConnections > 0 ? streakAfterCut : waveSize, parts.sender.callers.size);
  const sent = [...before.sent];
  const ended = (hasRecovered: boolean): Probing => {
    return { ...before, sent, hasRecovered, together: how === "together" ? sent.length : before.together };
  };
  while (now() < end) {
    const refusal = sent.findLast(({ outcome }) => isThrottled(outcome) || isToldToWait(target.contract, outcome));
    // The probes' own load may cause refusals. So the deciding probes are sent one at a time and obey `Retry-After`.
    const isPaced = refusal !== undefined && now() >= deadline;
    if (isPaced) await sleep(retryAfterMs(refusal.outcome), undefined, { signal });
    const wave = await send(parts, replica, sent.length, isPaced || how === "alone" ? 1 : waveSize);
    sent.push(...wave);
    const failed = sent.filter(hasFailed);
    const streak = sent.length - 1 - sent.findLastIndex(hasFailed);
    // Each failure requires more successes in a row, or a replica that fails at random would pass by luck.
    const needed = isPaced ? streakMin : Math.min(streakMin + waveSize * failed.length, RECOVERED_STREAK_MAX);
    if (streak >= needed) return ended(true);
    const late = lateIn(parts, { ...before, sent }).filter((one) => !before.sent.includes(one));
    if (late.length >= LATE_FAILURES_MIN) break;
    if (refusesEverything(parts.stage, sent)) break;
    if (wave.some(hasFailed)) await sleep(PAUSE_MS, undefined, { signal });
  }
  return ended(false);
}

async function send(
  { stage, builder, sender, operations }: Parts,
  replica: number,
  first: number,
  count: number,
): Promise<Sent[]> {
  await stage.running.supervision?.settled();
  sender.checkProcesses();
  const callers = [...sender.callers];
  const wave = Array.from({ length: count }, async (_, index): Promise<Sent[]> => {
    const [endpoint = "", caller = ""] = callers[(first + index) % callers.length] ?? [];
    const plan = await operations.ready({
      operation: `recovery-${replica}-${first + index + 1}`,
      endpoint,
      caller,
      replica,
    });
    const built = builder.build(plan);
    const invokedAt = stage.now();
    return (await sender.send([built], "none")).map(({ outcome }) => {
      const hasSucceeded = isAcknowledged(stage.target, built.attempt, outcome);
      return { id: built.attempt.id, plan, invokedAt, outcome, hasSucceeded };
    });
  });
  const sent = (await Promise.all(wave)).flat();
  stage.signal.throwIfAborted();
  return sent;
}

/**
 * Whether all recent probes got final refusals, as from a used-up quota. These prove no defect, so further waiting is
 * useless.
 */
function refusesEverything({ target, now }: Stage, sent: readonly Sent[]): boolean {
  const refused = sent.slice(
    sent.findLastIndex((one) => !hasFailed(one) || !isFinal(target.contract, one.outcome)) + 1,
  );
  return refused.length >= RECOVERED_STREAK && now() - (refused[0]?.invokedAt ?? 0) > AFTERMATH_MS * 1000;
}

function hasFailed(sent: Sent): boolean {
  return !sent.hasSucceeded && !isAboutTheCaller(sent);
}

/** Retries the failed probes, because they may have left their keys claimed. */
async function retry({ run }: Parts, failed: readonly Sent[]): Promise<void> {
  for (let from = 0; from < failed.length; from += WAVE) {
    const attempts = failed.slice(from, from + WAVE).map(({ plan }) => plan);
    await run([{ do: "persist", attempts, only: "unanswered" }]);
  }
}
