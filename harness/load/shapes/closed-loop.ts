/** `--connections`: each connection sends its next request when it has a response. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";
import { injectFaults } from "../fault-schedule.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { LoadStep } from "../report/load-report.ts";
import { runAutocannon } from "../traffic/autocannon-transport.ts";
import { directTransport } from "../traffic/transport.ts";
import { closedSteps } from "./closed-steps.ts";
import { sleepUntil } from "./open-step.ts";
import { isTrafficOver, type PacedLoad } from "./running-load.ts";

/**
 * The longest wait for one step's clients before the next step starts. It covers three tries with the default timeout.
 * A job queue can take much longer.
 */
const BETWEEN_STEPS_MS_MAX = 10_000;

interface ClosedLoop {
  /** The total over all shards. */
  readonly connections: number;
  readonly durationMs: number;
}

export async function runClosedLoop(
  load: PacedLoad,
  { connections, durationMs }: ClosedLoop,
  from: Micros,
): Promise<void> {
  const { index, count } = load.plan.shard;
  const own = Math.floor(connections / count) + Number(index <= connections % count);
  // Skips the warm-up under `--max-objects`, because it could use up that limit.
  const isCapped = load.remote?.allowance.remote.objectsMax !== undefined;
  const steps = closedSteps(durationMs, load.measured.baseline !== null).filter(
    ({ kind }) => !isCapped || kind !== "warm-up",
  );
  let at = from;
  for (const [position, { kind, durationMs: ms }] of steps.entries()) {
    // Waits for the previous step's requests, so that they do not slow down this step. Shards cannot wait, because they
    // must stay synchronised.
    if (count === 1) await Promise.race([load.clients.settled(), sleep(BETWEEN_STEPS_MS_MAX, null, { ref: false })]);
    if (!isTrafficOver(load)) await sleepUntil(load, at);
    if (isTrafficOver(load)) return;
    const run = async (): Promise<void> => {
      await runClosedStep(load, kind, own, ms);
      if (position === steps.length - 1) load.endTraffic();
    };
    await (kind === "with-keys" ? injectFaults(load, { from: load.stage.now(), durationMs: ms }, run) : run());
    at += ms * 1000;
  }
}

async function runClosedStep(
  load: PacedLoad,
  kind: LoadStep["kind"],
  connections: number,
  durationMs: number,
): Promise<void> {
  const { stage, meter, clients, plan, signal, sender } = load;
  const replicas = kind === "without-keys" ? load.baselineReplicas : load.replicas;
  if (clients.play !== undefined) return runUsers(load, meter.begin(kind, stage.now(), durationMs), connections);
  const step = meter.begin(kind, stage.now(), durationMs);
  await runAutocannon({
    replicas,
    connections,
    durationMs,
    timeoutMs: plan.timeoutMs,
    signal: load.remote ? AbortSignal.any([signal, load.remote.over]) : signal,
    afterwards: directTransport(sender, replicas),
    startOperation: (transport) => clients.start(step, transport),
  });
  step.until = stage.now();
}

/** Keeps `count` users active, by starting a new one when one finishes. The last users may finish after the step. */
async function runUsers(load: PacedLoad, step: StepTally, count: number): Promise<void> {
  const { stage, clients, transport, signal } = load;
  const oneAfterAnother = async (): Promise<void> => {
    while (!signal.aborted && stage.now() < step.until) await clients.play?.(step, transport);
  };
  for (let user = 0; user < count; user += 1) void oneAfterAnother();
  await sleepUntil(load, step.until);
  step.until = Math.min(step.until, stage.now());
}
