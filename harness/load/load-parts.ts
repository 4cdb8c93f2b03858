/** Builds the parts of a load whose target is ready: its clients, its judge, and the supervisor of its replicas. */

import { type Random, randomOf } from "../core/random.ts";
import { usesToxiproxy } from "./fault-list.ts";
import { Meter } from "./figures/meter.ts";
import { JudgeThread } from "./judging/judge-thread.ts";
import { mixFor } from "./measured-load.ts";
import type { LoadOptions, ReadyTarget } from "./ready-target.ts";
import { allowanceOf } from "./remote/allowance.ts";
import { isListed } from "./remote/listed-effects.ts";
import { RemoteTraffic } from "./remote/remote-traffic.ts";
import type { Sender } from "./sender/sender.ts";
import type { PacedLoad, RunningLoad } from "./shapes/running-load.ts";
import { Clients } from "./traffic/clients.ts";
import { Requests } from "./traffic/requests.ts";
import { directTransport, numbered } from "./traffic/transport.ts";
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
  const { measured, stage } = ready;
  const plan = { ...options.plan, mix: mixFor(measured, options.plan.mix) };
  const meter = new Meter(measured.operations.length > 1);
  const paced = pacedLoad(ready, options, { sender, stop, meter });
  const direct = numbered(stage.running.urls.slice(0, ready.replicas));
  const thread = stage.running.dependencies?.thread;
  const allowance = allowanceOf(stage.target);
  const parts = {
    remote: allowance && new RemoteTraffic(allowance, stop.signal),
    measured,
    stage,
    windows,
    requests: new Requests(measured, stage, plan.shard),
    meter,
    followUps: {
      sender: ready.followUps,
      transport: directTransport(patientSender, paced.replicas),
      signal: stop.signal,
    },
  };
  return {
    ...paced,
    ...parts,
    plan,
    clients: new Clients(parts, plan, randomFor(plan), stop),
    patientTransport: directTransport(patientSender, direct),
    cuts: thread && { arm: (cut) => thread.ask("cut", cut), release: () => thread.ask("release", null) },
  };
}

export function randomFor({ seed, shard }: LoadOptions["plan"]): Random {
  return randomOf(seed).fork(`shard ${shard.index}`);
}

export function pacedLoad(
  ready: Pick<ReadyTarget, "stage" | "faults" | "aims" | "replicas">,
  { plan, deadline }: LoadOptions,
  { sender, stop, meter }: Pick<Parts, "sender" | "stop"> & { readonly meter: Meter },
): Omit<PacedLoad, "measured" | "clients" | "patientTransport" | "cuts"> {
  const { stage, faults } = ready;
  const all = numbered(stage.running.urls);
  const links = faults.some(usesToxiproxy) ? stage.running.clientLinks : [];
  const replicas = all.slice(0, ready.replicas).map(({ number, url }) => ({ number, url: links[number] ?? url }));
  return {
    stage,
    meter,
    plan,
    random: randomFor(plan).fork("gaps"),
    replicas,
    baselineReplicas: all.length > replicas.length ? all.slice(replicas.length) : replicas,
    sender,
    transport: directTransport(sender, replicas),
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
    isListed: isListed(stage),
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

/** Restarts a replica that exited because of a fault, as a process supervisor does. */
export function supervise({ stage, faults }: PacedLoad): Disposable {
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
