/** `--connections`: each connection sends its next request when it has a response. */
import type { Micros } from "../../model/target/operation.ts";
import type { LoadStep } from "../../report/load-report.ts";
import { injectFaults } from "../fault-schedule.ts";
import { runAutocannon } from "../traffic/autocannon-transport.ts";
import { directTransport } from "../traffic/transport.ts";
import { sleepUntil } from "./open-step.ts";
import type { RunningLoad } from "./running-load.ts";

const WARM_UP_MS = 1_000;

interface ClosedLoop {
  /** Of all shards together. */
  readonly connections: number;
  readonly durationMs: number;
}

/** The baseline runs before and after the keys, so that a machine that gets faster or slower favours neither. */
export async function runClosedLoop(
  load: RunningLoad,
  { connections, durationMs }: ClosedLoop,
  from: Micros,
): Promise<void> {
  const { index, count } = load.plan.shard;
  const own = Math.floor(connections / count) + Number(index <= connections % count);
  const baseline: readonly [LoadStep["kind"], number][] =
    load.measured.baseline === null ? [] : [["without-keys", durationMs / 2]];
  const steps = [["warm-up", WARM_UP_MS] as const, ...baseline, ["with-keys", durationMs] as const, ...baseline];
  let at = from;
  for (const [kind, ms] of steps) {
    await sleepUntil(load, at);
    if (load.signal.aborted) return;
    const run = (): Promise<void> => runClosedStep(load, kind, own, ms);
    await (kind === "with-keys" ? injectFaults(load, { from: load.stage.now(), durationMs: ms }, run) : run());
    // Requests of this step must not take time from the next. Shards cannot wait, since they must stay in step.
    if (count === 1) await load.clients.settled();
    at += ms * 1000;
  }
}

async function runClosedStep(
  load: RunningLoad,
  kind: LoadStep["kind"],
  connections: number,
  durationMs: number,
): Promise<void> {
  const { stage, meter, clients, plan, signal, sender } = load;
  const replicas = kind === "without-keys" ? load.baselineReplicas : load.replicas;
  const step = meter.begin(kind, stage.now(), durationMs);
  await runAutocannon({
    replicas,
    connections,
    durationMs,
    timeoutMs: plan.timeoutMs,
    signal,
    afterwards: directTransport(sender, replicas),
    startOperation: (transport) => clients.start(step, transport),
  });
  step.until = stage.now();
}
