/** Builds the parts of a load whose target is ready: its clients, its judge, and the supervisor of its replicas. */
import type { Sender } from "../bench/sender/sender.ts";
import { randomOf } from "../core/random.ts";
import { usesToxiproxy } from "./fault-list.ts";
import { Meter } from "./figures/meter.ts";
import { JudgeThread } from "./judging/judge-thread.ts";
import { mixFor } from "./measured-load.ts";
import type { LoadOptions, ReadyTarget } from "./ready-target.ts";
import type { RunningLoad } from "./shapes/running-load.ts";
import { Clients } from "./traffic/clients.ts";
import { Requests } from "./traffic/requests.ts";
import { directTransport } from "./traffic/transport.ts";
import type { Windows } from "./traffic/windows.ts";

interface Parts {
  readonly windows: Windows;
  readonly sender: Sender;
  readonly patientSender: Sender;
  readonly stop: AbortController;
}

export function runningLoad(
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
  const { deadline } = options;
  const meter = new Meter(measured.operations.length > 1);
  const parts = {
    measured,
    stage,
    windows,
    requests: new Requests(measured, stage, plan.shard),
    meter,
    followUps: { sender: ready.followUps, transport: directTransport(patientSender, replicas), signal: stop.signal },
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
    triedFaults: new Set(),
    aims: ready.aims,
    hits: { targets: new Set(), failure: null },
    deadline,
    endTraffic: () => deadline.begin(Math.max(0, Math.min(meter.durationMs, (stage.now() - meter.began) / 1000))),
    signal: stop.signal,
  };
}

export function startJudge(
  { stage, facts, origin, watch }: ReadyTarget,
  { plan, directory, deadline }: LoadOptions,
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
  return new JudgeThread(settings, deadline, (reason) => stop.abort(new Error(reason)));
}

/** Starts a replica again that a fault has ended, as a supervisor does. */
export function supervise({ stage, faults }: RunningLoad): Disposable {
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
