/**
 * Starts more copies of the service and its stores, because parallel trials cannot share a database. Each copy clones
 * or repeats the recording, and takes work from a shared agenda. The first environment does whatever is left, so the copies
 * affect only the speed.
 */

import { availableParallelism } from "node:os";
import { messageOf } from "../../../core/fail.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { TrialTraces } from "../../../service/trace/trial-traces.ts";
import type { JourneyContext } from "../../journey-context.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import { RestorableTarget } from "../../play/service/restorable-target.ts";
import { observeIdle } from "../../record/idle-service.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { orBareRecord } from "./bare-record.ts";
import { leftMsOf } from "./cell-count.ts";
import { JourneyRun } from "./journey-run.ts";
import { paysOff } from "./pay-off.ts";
import { furtherRecordOf, recordOf } from "./route-record.ts";
import type { SpareCapacity } from "./spare-capacity.ts";
import { takeWork } from "./take-work.ts";

/** Limits the parallel environments, including the first, because each needs the memory of a whole service. */
const ENVIRONMENTS_MAX = { all: 8, ofEachCore: 3 };
/** With this many routes, a second environment pays off, so it starts before any trial has been timed. */
const MANY_ROUTES = 5;
/** A start that needs more CPU time waits until the running environments have shown that they leave a core idle. */
const CHEAP_START_CPU_MS_MAX = 6_000;
/** The time to start the stores of an environment, and to watch its idle service. */
const SETUP_MS = 3_000;
/** The cores are judged over this time, which is longer than a single wait for late writes. */
const WINDOW_MS = 4_000;

/** Says why the service must run only once, if that is so. */
export function obstacleToCopies({ file, service, target }: JourneyRun): string | undefined {
  if (file.environments === 1) return "the journey has `environments: 1`";
  if (file.port !== undefined) return "the test needs a fixed `port`";
  if (!service.running.folder?.copy) return "it runs in your own folder, and not in the sandbox's copy";
  return target.stores.unrestored.length > 0 ? "it has a store that Idemproof cannot restore" : undefined;
}

export class FurtherEnvironments {
  /** How many processes share this machine's cores and the `environments` limit. */
  processes = 1;
  readonly #first: JourneyRun;
  readonly #isQuick: boolean;
  /** Estimates the CPU time for starting an environment, from what the first one's replicas have used so far. */
  readonly #startCpuMs: number;
  readonly #runs: (Promise<unknown> | undefined)[] = [];
  readonly #starting = new Set<AbortController>();
  readonly #all = new AbortController();
  readonly #records = new Map<JourneyRun, () => readonly RouteGroup[]>();

  readonly #capacity: SpareCapacity;
  readonly #beganAt = performance.now();
  /** The time that the first environment took to record the test. A clone needs less. */
  #recordingMs = 0;
  /** The time that the latest further environment took to get ready. */
  #measuredMs: number | undefined;
  #isOver = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(first: JourneyRun, isQuick: boolean, capacity: SpareCapacity) {
    this.#capacity = capacity;
    this.#first = first;
    this.#isQuick = isQuick;
    const { cpuMs, urls } = first.service.running;
    const ofReplicaMs = cpuMs?.() ?? 0;
    first.agenda.costs.restartMs = ofReplicaMs;
    first.agenda.first = first.target;
    this.#startCpuMs = Math.max(1, ofReplicaMs * urls.length);
  }

  /** Starts the environments that the target file asks for, or a second one for many routes. */
  growFor(routes: number): void {
    const isEarly = routes >= MANY_ROUTES && this.#isCheap && this.#runs.length === 0;
    const { environments } = this.#first.file;
    this.#growTo(environments ? Math.floor(environments / this.processes) : isEarly && this.#paysOff(Infinity) ? 2 : 1);
  }

  /** Call this after the recording. From then on, it adds an environment whenever that pays off. */
  keepGrowing(routes: number): void {
    this.#recordingMs = performance.now() - this.#beganAt;
    this.growFor(routes);
    if (this.#first.file.environments !== undefined) return;
    const most = Math.min(
      ENVIRONMENTS_MAX.all,
      Math.floor((ENVIRONMENTS_MAX.ofEachCore * availableParallelism()) / this.processes),
    );
    // Begin a new window, because the recording mostly waits.
    this.#capacity.idleCores();
    this.#timer = setInterval(() => {
      const { listed, begun, agenda } = this.#first;
      const isWorthIt = this.#paysOff(begun.reduce((sum, route) => sum + leftMsOf(agenda, route), 0));
      if (isWorthIt && (this.#isCheap || this.#starting.size === 0))
        this.#growTo(Math.min(most, Math.max(routes, listed.length), this.#runs.length + 2));
    }, WINDOW_MS).unref();
  }

  get #isCheap(): boolean {
    return this.#startCpuMs <= CHEAP_START_CPU_MS_MAX;
  }

  #paysOff(workMs: number): boolean {
    const { trialWatch, running } = this.#first.service;
    const cores = availableParallelism() / this.processes;
    // The running trials need a core, even if they have only waited lately.
    const idleCores = Math.min(this.#capacity.idleCores() / this.processes, cores - 1);
    return paysOff({
      environments: this.#runs.length + 1,
      cores,
      idleCores,
      leftMs: Math.min(workMs, (trialWatch?.endsAt ?? Infinity) - performance.now()),
      startMs: this.#measuredMs ?? SETUP_MS + (running.folder?.startMs ?? 0) + this.#recordingMs,
      startCpuMs: this.#startCpuMs,
    });
  }

  #growTo(count: number): void {
    const { service } = this.#first;
    if (obstacleToCopies(this.#first) !== undefined) return;
    while (this.#runs.length + 1 < count) {
      const start = new AbortController();
      this.#starting.add(start);
      const signal = AbortSignal.any([service.signal, start.signal, this.#all.signal]);
      const from = performance.now();
      const onReady = (): void => {
        this.#starting.delete(start);
        // An environment that began before the recording had ended has also waited for that.
        if (from > this.#beganAt + this.#recordingMs) this.#measuredMs = performance.now() - from;
      };
      const run = service.inAnotherEnvironment?.(signal, (own) => this.#help(own, onReady));
      // If an additional environment fails, only mention it.
      // The first one takes over its work, and reports any real problem of the service.
      const tell = (error: unknown) =>
        signal.aborted ||
        service.trialWatch?.tell(`going on with one environment less: ${redacted(messageOf(error), service.secrets)}`);
      this.#runs.push(run?.catch(tell).finally(() => this.#starting.delete(start)));
    }
  }

  /** The route results that the additional environments have recorded so far. */
  get groups(): readonly RouteGroup[] {
    return [...this.#records.values()].flatMap((records) => records());
  }

  /**
   * Stops the additional environments.
   * If all work is done (`isDone`), only those still starting are aborted, and the rest end by themselves.
   */
  async end(isDone: boolean): Promise<void> {
    clearInterval(this.#timer);
    this.#isOver = true;
    for (const one of isDone ? this.#starting : [this.#all]) one.abort();
    await Promise.all(this.#runs);
  }

  async #help(service: JourneyContext, onReady: () => void): Promise<void> {
    const first = this.#first;
    await using target = await RestorableTarget.open(service);
    using traces = new TrialTraces(service);
    // A clone records no test during which it could notice a slow poll, so it watches for the longest poll interval.
    await observeIdle(target, POLL_MS_MAX);
    traces.endIdleTime();
    const journey = new JourneyRun(service, target, first.name, first.file, first.agenda);
    first.agenda.progress?.addEnvironment(target, (one, only) => traces.addedTo(recordOf(journey, one, true, only)));
    const take = await journey.follow(first);
    const routes: JourneyRoute[] = [];
    onReady();
    // A route without a trial counts too, because an experiment may have measured a fact of it.
    const records = () =>
      routes.map((one) => orBareRecord(one.run, () => traces.addedTo(furtherRecordOf(journey, one))));
    this.#records.set(journey, records);
    first.service.trialWatch?.tell(`${this.#records.size + 1} environments share the trials`);
    const work = { first, environment: target, routes, take, isQuick: this.#isQuick };
    await takeWork(work, () => this.#isOver, service.signal);
  }
}
