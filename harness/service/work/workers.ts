/**
 * Tracks and controls the processes that run background jobs after a response, and stores what was learned about those
 * jobs.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { WorkerControls } from "../../model/run/controls.ts";
import { quietMsOf, type Work, type WorkStep } from "../../model/run/work.ts";
import type { Injection } from "../failpoints.ts";
import type { Worker } from "../replicas/worker.ts";
import { Patience } from "../start/patience.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import { until } from "../until.ts";
import { untilQuiet } from "../until-quiet.ts";
import type { NamedStep, WorkPattern } from "./work-pattern.ts";
import { type WatchedProcess, WorkWatch } from "./work-watch.ts";

/** How long to wait without progress for a restarted worker to connect to a store. Workers have no readiness check. */
const START_MS = 20_000;
const LOOK_EVERY_MS = 20;

/** Requests that `untilIdle` sends first, so that it can wait for their background jobs. */
interface NewJobs {
  send(): Promise<void>;
  /** When a job last called a dependency, or 0 if none has since `send` began. */
  calledAt(): number;
}

export class Workers implements WorkerControls, AsyncDisposable {
  /** All worker processes. Replicas are not included. */
  readonly all: readonly Worker[];
  readonly watch: WorkWatch;
  /** The background work of each endpoint, or null before the run has searched for it. */
  patterns: ReadonlyMap<string, WorkPattern> | null = null;
  /** True if jobs may still be queued, because a scenario ended without waiting for them. */
  mayHaveBacklog = false;
  readonly #processes: readonly WatchedProcess[];
  /** The killed workers, and whether each had a connection to a store. */
  readonly #wasConnected = new Map<string, boolean>();

  constructor(storeProxies: readonly StoreProxy[], all: readonly Worker[]) {
    this.all = all;
    this.#processes = [
      ...storeProxies.map((proxy) => ({ worker: null, role: "", proxy })),
      ...all.flatMap(({ name, given, proxy }) => (proxy === null ? [] : { worker: name, role: given, proxy })),
    ];
    this.watch = new WorkWatch(this.#processes);
  }

  /** The longest observed time from a response to the end of its background job. */
  get delayMs(): number {
    return Math.max(0, ...[...(this.patterns?.values() ?? [])].map(({ delayMs }) => delayMs));
  }

  workOf(endpoint: string): Work | undefined {
    const pattern = this.patterns?.get(endpoint);
    if (pattern === undefined) return undefined;
    const stepOf = (step: NamedStep): WorkStep => ({ ...step, hasRival: this.#copiesOf(step.process) > 1 });
    const steps = pattern.steps.map(stepOf);
    const alone = pattern.steps.filter(({ process }) => this.#copiesOf(process) === 1);
    const single = [...new Set(alone.flatMap(({ process }) => this.#processes[process]?.role || []))];
    return { delayMs: pattern.delayMs, steps, commits: pattern.commits.map(stepOf), single };
  }

  arm(endpoint: string, phase: string, strike: Injection): () => void {
    const pattern = this.patterns?.get(endpoint);
    return pattern === undefined ? () => undefined : this.watch.arm(pattern, phase, strike);
  }

  /**
   * Waits until no job has taken a step for as long as a job normally needs to start. Returns at once if the service
   * has no jobs.
   */
  async untilIdle(withinMs: number, signal: AbortSignal, newJobs?: NewJobs): Promise<void> {
    this.mayHaveBacklog = false;
    if (this.delayMs === 0) return newJobs?.send();
    const names = new Set([...(this.patterns?.values() ?? [])].flatMap(({ steps }) => steps.map(({ name }) => name)));
    await this.watch.record([], async (seen) => {
      await newJobs?.send();
      const activeAt = (): number =>
        Math.max(seen.findLast(({ name, isEmpty }) => !isEmpty && names.has(name))?.at ?? 0, newJobs?.calledAt() ?? 0);
      // Count quiet time only after a job has begun, because a worker that reconnects after a fault is quiet too.
      const quietMs = (): number => (newJobs !== undefined && activeAt() === 0 ? Infinity : quietMsOf(this));
      await untilQuiet({ quietMs, activeAt, withinMs, signal });
    });
  }

  async kill(name: string): Promise<void> {
    const worker = this.#named(name);
    this.#wasConnected.set(name, isConnected(worker));
    await worker.supervised.kill();
  }

  async untilBack(name: string): Promise<void> {
    const worker = this.#named(name);
    const isBack = (): boolean =>
      worker.supervised.process.exit === null && (!this.#wasConnected.get(name) || isConnected(worker));
    await sleep(LOOK_EVERY_MS);
    if (!(await until(() => worker.supervised.process.exit === null, START_MS, LOOK_EVERY_MS))) return;
    const patience = new Patience({ process: worker.supervised.process }, START_MS);
    while (!isBack() && !(await patience.isOver())) await sleep(LOOK_EVERY_MS);
  }

  pause(name: string): Promise<void> {
    return this.#named(name).supervised.process.signal("SIGSTOP");
  }

  resume(name: string): Promise<void> {
    return this.#named(name).supervised.process.signal("SIGCONT");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map(({ proxy }) => proxy?.[Symbol.asyncDispose]()));
  }

  #copiesOf(process: number): number {
    return this.#processes.filter(({ role }) => role === this.#processes[process]?.role).length;
  }

  #named(name: string): Worker {
    const worker = this.all.find((one) => one.name === name);
    if (worker === undefined) throw new Error(`there is no worker ${name}`);
    return worker;
  }
}

function isConnected({ proxy }: Worker): boolean {
  return [...(proxy?.sessions ?? [])].length > 0;
}
