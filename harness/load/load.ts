/**
 * A load, from its target to its report:
 *
 * 1. start the target, and and learn from plain requests what an operation writes and calls
 * 2. send the traffic and inject the faults, while another thread watches tables and calls, and judges the finished windows
 * 3. wait until the service is idle, and retry a sample of the keys that got no final response
 * 4. judge the last windows, and conclude
 */

import { Sender } from "../bench/sender/sender.ts";
import { Failure, messageOf } from "../core/fail.ts";
import { randomOf } from "../core/random.ts";
import { endedProcessOf } from "../environment/running-target.ts";
import { redacted } from "../model/target/secrets.ts";
import type { LoadReport } from "../report/load-report.ts";
import { conclude } from "./conclusion.ts";
import { usesToxiproxy } from "./fault-list.ts";
import { injectFaults } from "./fault-schedule.ts";
import { Meter } from "./figures/meter.ts";
import { JudgeThread } from "./judging/judge-thread.ts";
import { showLiveLine } from "./live-line.ts";
import { type LoadEnd, measuredLoad, mixFor } from "./measured-load.ts";
import { type LoadOptions, type ReadyTarget, readyTarget } from "./ready-target.ts";
import { untilIdle } from "./shapes/idle-service.ts";
import type { RunningLoad } from "./shapes/running-load.ts";
import { runSearch } from "./shapes/search.ts";
import { runStages } from "./shapes/stages.ts";
import { Clients } from "./traffic/clients.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";
import { Requests } from "./traffic/requests.ts";
import { directTransport } from "./traffic/transport.ts";
import { Windows } from "./traffic/windows.ts";

/** Throws a `Failure` if the load cannot begin. Whatever happens later is in the report. */
export async function runLoad(mix: OperationMix, options: LoadOptions): Promise<LoadReport> {
  const { plan, directory, signal, progress } = options;
  await using ready = await readyTarget(mix, options);
  using sender = new Sender(plan.timeoutMs);
  using patientSender = new Sender(ready.stage.timeoutMs);
  const stop = new AbortController();
  const interrupt = (): void => stop.abort(INTERRUPTED);
  signal.addEventListener("abort", interrupt);
  await using judge = startJudge(ready, options, stop);
  await judge.watching;
  const windows = new Windows(ready.stage, ready.facts, directory, (window) => judge.add(window));
  const load = runningLoad(ready, options, { windows, sender, patientSender, stop });

  const before = await untilIdle(load, signal);
  signal.throwIfAborted();
  if (before.down !== null) throw new Failure("not-ready", `${ready.facts.target}: ${before.down}, expected a success`);
  const operations = load.measured.operations.map(({ name }) => name);
  if (options.metrics !== undefined) options.metrics.measures = { meter: load.meter, operations, judge };
  await judge.begin(before.marker);

  {
    using _ = showLiveLine(load, judge, progress, (lost) => stop.abort(new Failure("target-lost", lost)));
    using __ = supervise(load);
    await sendTraffic(load, before.latencyMs, options).catch((error: unknown) => stop.abort(error));
    await load.clients.settled();
    await ready.stage.running.supervision?.settled();
  }

  progress.step("waiting until the service is idle");
  const after = stop.signal.aborted ? null : await untilIdle(load, signal, before.latencyMs);
  if (after?.down === null) await load.clients.finish(load.patientTransport, signal);
  await windows.closeAll();
  progress.step("judging");
  const findings = await judge.finish(after?.marker ?? null, signal.aborted);
  const end = endOf(ready, stop.signal);
  const stillDown = end.ending === "done" ? (after?.down ?? null) : null;
  return conclude(measuredLoad(load, ready, options, { ...end, findings, stillDown }), plan.thresholds);
}

const INTERRUPTED = Symbol("interrupted");

interface Parts {
  readonly windows: Windows;
  readonly sender: Sender;
  readonly patientSender: Sender;
  readonly stop: AbortController;
}

function runningLoad(
  ready: ReadyTarget,
  options: LoadOptions,
  { windows, sender, patientSender, stop }: Parts,
): RunningLoad {
  const { measured, stage, faults } = ready;
  const plan = { ...options.plan, mix: mixFor(measured, options.plan.mix) };
  const all = stage.running.urls.map((url, number) => ({ number, url }));
  const direct = all.slice(0, ready.replicas);
  const links = faults.some(usesToxiproxy) ? stage.running.clientLinks : [];
  const replicas = direct.map(({ number, url }) => ({ number, url: links[number] ?? url }));
  const random = randomOf(plan.seed).fork(`shard ${plan.shard.index}`);
  const parts = {
    measured,
    stage,
    windows,
    requests: new Requests(measured, stage, plan.shard),
    meter: new Meter(measured.operations.length > 1),
  };
  return {
    ...parts,
    plan,
    clients: new Clients(parts, plan, random, stop),
    random: random.fork("gaps"),
    replicas,
    baselineReplicas: all.length > direct.length ? all.slice(direct.length) : replicas,
    sender,
    transport: directTransport(sender, replicas),
    patientTransport: directTransport(patientSender, direct),
    faults,
    disruptions: [],
    signal: stop.signal,
  };
}

function startJudge(
  { stage, facts, origin, watch }: ReadyTarget,
  { plan, directory }: LoadOptions,
  stop: AbortController,
): JudgeThread {
  const { runId, target, running, secrets } = stage;
  const sources = {
    runId,
    file: { effects: target.file.effects, totals: target.file.totals },
    urls: running.urls.map(({ href }) => href),
    directory: target.directory,
    databases: running.databases,
    names: running.names,
    processorUrl: facts.books.downstream ? (running.processor?.url ?? null) : null,
    secrets,
    setups: { rules: stage.setupRows.rules, directory },
  };
  const settings = {
    sources,
    directory,
    stage: stage.name,
    keepsAll: plan.keepsAll,
    shard: plan.shard,
    run: facts,
    watch,
    origin,
  };
  return new JudgeThread(settings, (reason) => stop.abort(new Error(reason)));
}

/** Starts a replica again that a fault has ended, as a supervisor does. */
function supervise({ stage, faults }: RunningLoad): Disposable {
  let isOn = faults.length > 0;
  const end = stage.running.supervision?.follow({
    isDisturbed: () => isOn,
    ended: () => undefined,
    returned: () => undefined,
  });
  return {
    [Symbol.dispose]: () => {
      isOn = false;
      end?.();
    },
  };
}

async function sendTraffic(load: RunningLoad, usualMs: number, { progress }: LoadOptions): Promise<void> {
  const { shape, startAt } = load.plan;
  if (shape.mode === "search") return runSearch(load, shape.durationMs, usualMs);
  // autocannon takes long to load, and only the closed loop needs it.
  const closed = shape.mode === "connections" ? await import("./shapes/closed-loop.ts") : null;
  if (startAt !== null) progress.step(`waiting until ${new Date(startAt).toISOString()}`);
  const from = load.stage.now() + (startAt === null ? 0 : (startAt - Date.now()) * 1000);
  if (shape.mode === "connections") return closed?.runClosedLoop(load, shape, from);
  const durationMs = shape.stages.reduce((sum, stage) => sum + stage.durationMs, 0);
  return injectFaults(load, { from, durationMs }, () => runStages(load, shape.stages, from));
}

function endOf({ stage }: ReadyTarget, { aborted, reason }: AbortSignal): LoadEnd {
  if (reason === INTERRUPTED) return { ending: "interrupted", endingMessage: null };
  const lost = endedProcessOf(stage.running);
  if (lost !== null) return { ending: "target-lost", endingMessage: redacted(lost, stage.secrets) };
  if (!aborted) return { ending: "done", endingMessage: null };
  return { ending: "failed", endingMessage: redacted(messageOf(reason), stage.secrets) };
}
