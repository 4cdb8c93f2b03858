/**
 * The running stack of one environment. Stores start first, then the services that do not need the service under test,
 * then its replicas, then the rest. `depends_on` orders the services within each group.
 */

import { Failure } from "../../core/fail.ts";
import { remembered } from "../../core/remembered.ts";
import { settleAll } from "../../core/settle-all.ts";
import type { Variables } from "../../model/run/controls.ts";
import { unlessAborted } from "../abort.ts";
import type { KeptProcess } from "../process/reaper.ts";
import type { ReplicaContainers } from "../replicas/replica.ts";
import { skewedClock } from "../replicas/skewed-clock.ts";
import type { RoutedWorker, Worker, WorkerName } from "../replicas/worker.ts";
import type { RunningServer } from "../server.ts";
import { failingTogether } from "../start/failing-together.ts";
import type { Names } from "../start/target-command.ts";
import { ContainerFiles } from "./container-files.ts";
import { Containers } from "./containers.ts";
import type { DockerContext } from "./docker.ts";
import { untilHealthy } from "./health.ts";
import { CLOCK_LIBRARY } from "./isolated-file.ts";
import { looksOneOff, OtherService, restartsAfterFailure } from "./other-service.ts";
import type { Plan } from "./plan.ts";
import { startStore } from "./store-server.ts";
import type { Unit } from "./units.ts";

const LOADERS: Readonly<Record<string, string>> = {
  x64: "/lib64/ld-linux-x86-64.so.2",
  arm64: "/lib/ld-linux-aarch64.so.1",
};

export class Stack implements ReplicaContainers {
  /** The stores, by their names in the target file. */
  readonly servers = new Map<string, RunningServer>();
  readonly plan: Plan;
  readonly #context: DockerContext;
  readonly #containers: Containers;
  readonly #orFail: ReturnType<typeof failingTogether>["orFail"];
  readonly #started = new Map<string, Promise<readonly OtherService[]>>();
  readonly #healthy = new Map<string, Promise<unknown>>();
  readonly #replicas = new Map<number, KeptProcess>();
  readonly #others = new Map<string, OtherService>();
  #names: Names = {};
  #namesOfWorkers: ReadonlyMap<string, Names> = new Map();

  private constructor(context: DockerContext, plan: Plan) {
    const { signal, orFail } = failingTogether(context.signal);
    this.plan = plan;
    this.#context = { ...context, signal };
    this.#orFail = (work) => orFail(unlessAborted(signal, work));
    this.#containers = new Containers(this.#context, plan);
  }

  /** Resolves when the stores are ready. */
  static async open(context: DockerContext, plan: Plan): Promise<Stack> {
    const stack = new Stack(context, plan);
    await stack.#containers.create();
    context.onStep(`starting ${plan.stores.map(({ service }) => service).join(", ") || "the stack"}`);
    await stack.#all(plan.stores.map(({ service }) => stack.#untilHealthy(service)));
    return stack;
  }

  get restartsAtStart(): boolean {
    return restartsAfterFailure(this.plan.project.services[this.plan.compose.service] ?? {});
  }

  get workerNames(): readonly WorkerName[] {
    return this.#containers.units.flatMap(({ name, service, isWorker }) => (isWorker ? { name, given: service } : []));
  }

  files(): ContainerFiles {
    const own = this.#containers.units.filter(({ replica, isWorker }) => replica !== null || isWorker);
    return new ContainerFiles(
      own.map((unit) => this.#containers.of(unit)),
      this.#context.project,
    );
  }

  /** Pairs each worker with its running service. Call this only after all services have started. */
  workersAmong(routed: readonly RoutedWorker[]): readonly Worker[] {
    return routed.flatMap((worker) => {
      const supervised = this.#others.get(worker.name);
      return supervised === undefined ? [] : { ...worker, supervised };
    });
  }

  /**
   * Starts the services that do not depend on the service under test, and waits until its own dependencies are ready.
   */
  async startBeforeReplicas(names: Names, namesOfWorkers: ReadonlyMap<string, Names>): Promise<void> {
    const { project, compose } = this.plan;
    this.#names = names;
    this.#namesOfWorkers = namesOfWorkers;
    const early = Object.keys(project.services).filter((name) => !this.#needs(name, compose.service));
    const oneOffs = early.filter((name) => looksOneOff(project, name));
    await this.#all([
      ...early.map((name) => this.#start(name)),
      ...oneOffs.map((name) => this.#untilMet(name, "service_started")),
      this.#untilDependenciesMet(compose.service),
    ]);
  }

  async startReplica(number: number, names: Names, env: Variables): Promise<KeptProcess> {
    const unit = this.#replicaUnit(number);
    const process = await this.#containers.start(unit, names, env);
    this.#replicas.set(number, process);
    const relay = await this.#containers.relayOf(unit);
    const { port } = this.plan;
    const candidates = port === undefined ? [] : [relay.address, "127.0.0.1", "::1"].map((host) => ({ host, port }));
    // Ignore a failure to open the port, because the readiness check reports it.
    if (port !== undefined) relay.leadIn(Number(names["port"]), candidates, process).catch(() => undefined);
    return process;
  }

  hasEnded(number: number): boolean {
    return (this.#replicas.get(number)?.exit ?? null) !== null;
  }

  /** Resolves when every service is healthy, runs, or has completed. */
  async startAfterReplicas(): Promise<void> {
    const { project, compose } = this.plan;
    this.#started.set(compose.service, Promise.resolve([]));
    const up = Object.keys(project.services).flatMap((name) => [
      this.#untilHealthy(name),
      this.#start(name).then((all) => settleAll(all.map((one) => one.settled()))),
      ...(looksOneOff(project, name) ? [this.#untilMet(name, "service_started")] : []),
    ]);
    await this.#all(up);
  }

  /** The variables that skew a replica's clock, or null if its image cannot load the host's libfaketime. */
  async skewedClock(): Promise<Variables | null> {
    const env = this.plan.relay.sharesFiles ? skewedClock(CLOCK_LIBRARY) : null;
    const command = [LOADERS[process.arch] ?? "", "--list", CLOCK_LIBRARY];
    if (env === null || skewedClock() === null) return null;
    const { code, output } = await this.#containers.of(this.#replicaUnit(0)).exec(command);
    return code === 0 && !/not found|musl/.test(output) ? env : null;
  }

  ended(): string | null {
    return this.#containers.ended();
  }

  #all(work: readonly Promise<unknown>[]): Promise<unknown> {
    return settleAll(work.map(this.#orFail));
  }

  #start(name: string): Promise<readonly OtherService[]> {
    return remembered(this.#started, name, () => this.#untilDependenciesMet(name).then(() => this.#startNow(name)));
  }

  async #startNow(name: string): Promise<readonly OtherService[]> {
    const containers = this.#containers;
    const store = this.plan.stores.find(({ service }) => service === name);
    const started = this.#unitsOf(name).map(async (unit) => {
      if (store !== undefined) {
        const relay = containers.relayOf(this.#replicaUnit(0));
        this.servers.set(store.name, await startStore(this.#context, store, containers.of(unit), relay));
        return [];
      }
      this.#context.onStep(`starting ${name}`);
      const start = (): Promise<KeptProcess> =>
        containers.start(unit, { ...this.#names, ...this.#namesOfWorkers.get(unit.name) });
      const other = new OtherService(this.#context, this.plan.project, name, await start(), start);
      this.#others.set(unit.name, other);
      return [other];
    });
    return (await settleAll(started)).flat();
  }

  #untilDependenciesMet(name: string): Promise<unknown> {
    const { services } = this.plan.project;
    const isStore = this.plan.stores.some(({ service }) => service === name);
    // Ignore a store's dependency on the service under test. The replicas wait for every store, so it would deadlock.
    const dependencies = Object.entries(services[name]?.depends_on ?? {}).filter(
      ([other]) => other in services && !(isStore && this.#needs(other, this.plan.compose.service)),
    );
    return this.#all(dependencies.map(([other, { condition }]) => this.#untilMet(other, condition)));
  }

  async #untilMet(name: string, condition: string): Promise<unknown> {
    const { project, start } = this.plan;
    const all = await this.#start(name);
    if (condition === "service_healthy") return this.#untilHealthy(name);
    const isAwaited = condition === "service_completed_successfully";
    if (!isAwaited && !looksOneOff(project, name)) return;
    return settleAll(all.map((one) => one.completed(isAwaited ? start.prepareMs : start.readyMs, !isAwaited)));
  }

  #untilHealthy(service: string): Promise<unknown> {
    const check = async (): Promise<unknown> => {
      const others = await this.#start(service);
      const checks = this.#unitsOf(service).map((unit, index) => {
        const isDone = (): boolean => others[index]?.isDone ?? false;
        return untilHealthy(this.#context, this.plan, { service, container: this.#containers.of(unit), isDone });
      });
      return this.#all(checks);
    };
    return remembered(this.#healthy, service, check);
  }

  /** Whether `name` depends on `other`, directly or indirectly. The recursion ends, because Compose refuses cycles. */
  #needs(name: string, other: string): boolean {
    if (this.plan.stores.some(({ service }) => service === name)) return false;
    const direct = Object.keys(this.plan.project.services[name]?.depends_on ?? {});
    return name === other || direct.some((one) => this.#needs(one, other));
  }

  #unitsOf(name: string): readonly Unit[] {
    return this.#containers.units.filter(({ service }) => service === name);
  }

  #replicaUnit(number: number): Unit {
    const unit = this.#containers.units.find(({ replica }) => replica === number);
    if (unit === undefined) throw new Failure("usage", `there is no replica ${number}`);
    return unit;
  }
}
