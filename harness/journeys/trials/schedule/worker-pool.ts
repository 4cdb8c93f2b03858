/**
 * Splits the routes of a journey among worker processes, as `--shard` does among machines. Each worker records the test
 * in its own environment, and has its own agenda. The main process keeps one share, and writes the only history.
 *
 * A worker gives back its routes if it cannot start or find them. If a worker dies, the run is inconclusive.
 */

import { addAbortListener } from "node:events";
import { Failure } from "../../../core/fail.ts";
import type { CellCount } from "../../../model/run/progress.ts";
import type { RouteChoice } from "../../../model/run/route-choice.ts";
import { sharesOf } from "../../../model/run/route-deal.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { SITUATION_IDS } from "../../../model/run/scorecard.ts";
import type { RunningWorker, WorkerMessage } from "../../../model/run/workers.ts";
import { keepToken } from "../../../model/target/secrets.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { scriptMemoryOf } from "../replay/script-service.ts";
import { dealtRouteOf } from "./chosen-routes.ts";
import { obstacleToCopies } from "./further-environments.ts";
import type { JourneyRun } from "./journey-run.ts";
import { recordOf } from "./route-record.ts";
import type { UnrunWrites } from "./unrun-writes.ts";

interface Share {
  readonly routes: readonly string[];
  readonly worker: RunningWorker;
  count: CellCount;
  isDone: boolean;
  error?: string | undefined;
}

export class WorkerPool {
  readonly #journey: JourneyRun;
  readonly #unrun: UnrunWrites;
  readonly #shares: Share[] = [];
  /** The latest record that a worker has sent for each request. */
  readonly #groups = new Map<string, RouteGroup>();
  /** Placeholders for the workers' requests. The report shows them until the real records arrive. */
  #unbegun: readonly JourneyRoute[] = [];
  #order: readonly string[] = [];
  #isSaved = false;

  constructor(journey: JourneyRun, unrun: UnrunWrites) {
    this.#journey = journey;
    this.#unrun = unrun;
  }

  /** Starts the workers, and returns the number of processes. `wanted` are the requests that get all their trials. */
  async deal(whole: RouteChoice, all: readonly JourneyRequest[], wanted: readonly JourneyRequest[]): Promise<number> {
    const { name: journey, file, service, hasNamedRoutes } = this.#journey;
    const { workers } = service;
    const writing = wanted.filter(({ changes, answer }) => changes.length > 0 && answer !== "untested");
    const routes = new Set(writing.map(({ route }) => route));
    const processes =
      workers?.countFor(Math.min(routes.size, file.environments ?? Infinity), obstacleToCopies(this.#journey)) ?? 1;
    if (workers === undefined || processes < 2) return 1;
    const shares = sharesOf(writing.map(dealtRouteOf), processes).slice(1);
    this.#journey.elsewhere = shares.flat();
    for (const own of shares) {
      const elsewhere = [...routes].filter((route) => !own.includes(route));
      const chosen = {
        ...whole,
        shard: undefined,
        share: { journey, routes: own, elsewhere, processes, hasNamedRoutes },
      };
      const share: Share = {
        routes: own,
        worker: workers.start(chosen, (message) => this.#receive(share, message)),
        count: { done: 0, left: own.length * SITUATION_IDS.length, routes: { done: 0, all: own.length } },
        isDone: false,
      };
      this.#shares.push(share);
      addAbortListener(service.signal, () => share.worker.stop());
    }
    service.trialWatch?.tell(`${processes} workers share the routes`);
    this.#order = all.map(({ name }) => name);
    this.#unbegun = await this.#journey.unbegun(
      writing.filter(({ route }) => this.has(route)),
      all,
    );
    return processes;
  }

  has(route: string): boolean {
    return this.#shares.some(({ routes }) => routes.includes(route));
  }

  get counts(): readonly CellCount[] {
    return this.#shares.map(({ count }) => count);
  }

  /** Waits for all workers, and returns the routes that they give back. Throws if a worker has lost trials. */
  async finish(): Promise<readonly string[]> {
    const losses = await Promise.all(this.#shares.map(({ worker }) => worker.ended));
    this.#journey.service.signal.throwIfAborted();
    const returned = this.#shares.flatMap((share, at) => {
      const { routes, worker, error } = share;
      const groups = [...this.#groups.values()].filter(({ facts }) => routes.includes(facts.route));
      const hasBegun = groups.some(({ trials }) => trials.some(({ kind }) => kind !== "clean"));
      const loss = losses[at] ?? (hasBegun ? error : undefined);
      if (loss !== undefined)
        throw new Failure("not-ready", `${worker.name} did not finish ${routes.join(", ")}: ${loss}`);
      if (error === undefined) return routes.filter((route) => groups.every(({ facts }) => facts.route !== route));
      this.#journey.service.trialWatch?.tell(`going on without ${worker.name}: ${error}`);
      for (const { name } of groups) this.#groups.delete(name);
      share.count = { done: 0, left: 0, routes: { done: 0, all: 0 } };
      return routes;
    });
    this.#unbegun = [];
    // A journey's notes are stored with a route of this process. If it has no route, take one back from a worker.
    return this.#journey.routes.size > 0 ? returned : [...returned, ...(this.#shares[0]?.routes.slice(0, 1) ?? [])];
  }

  /** Stops the workers, and waits for their last records. */
  async stop(): Promise<void> {
    for (const { worker } of this.#shares) worker.stop();
    await Promise.all(this.#shares.map(({ worker }) => worker.ended));
  }

  /** Placeholder records for the requests whose workers have not finished. */
  get unbegun(): readonly RouteGroup[] {
    const isOpen = (route: string) => this.#shares.some(({ routes, isDone }) => !isDone && routes.includes(route));
    return this.#unbegun.flatMap((one) => (isOpen(one.request.route) ? recordOf(this.#journey, one) : []));
  }

  /** Adds the workers' records to `own`, in the order of the recording. A later record goes straight into the history. */
  addedTo(own: readonly RouteGroup[]): readonly RouteGroup[] {
    this.#isSaved = true;
    if (this.#shares.length === 0) return own;
    const all = new Map(own.map((one) => [one.name, one]));
    for (const [name, group] of this.#groups) if (!this.#journey.routes.has(name)) all.set(name, group);
    return [...all.values()].sort((one, other) => this.#order.indexOf(one.name) - this.#order.indexOf(other.name));
  }

  #receive(share: Share, message: WorkerMessage): void {
    const { service, agenda } = this.#journey;
    switch (message.type) {
      case "event": {
        const { event } = message;
        if (event.type === "related") this.#keep(event.group as RouteGroup);
        else if (event.type === "scenario") agenda.keyChecks.adoptState(event);
        else service.workers?.record(event);
        return;
      }
      case "progress":
        for (const one of message.entries) if (one.type === "calls") this.#unrun.addRan(one.ran);
        service.progressLog?.append(message.entries.filter(({ type }) => type !== "calls"));
        return;
      case "count":
        share.count = message.count;
        service.trialWatch?.tell("");
        return;
      case "failure":
        // Store the failure now, because the worker may die before it sends the whole record.
        this.#keep({ ...message.group, facts: { ...message.group.facts, isUnfinished: true, notTested: UNFINISHED } });
        service.trialWatch?.fail(message.group);
        return;
      case "end":
        share.error = message.error;
        share.isDone = message.error === undefined;
        for (const [reference, values] of message.variables) {
          for (const value of Object.values(values)) keepToken(value);
          scriptMemoryOf(service.journal).variables.set(reference, values);
        }
    }
  }

  #keep({ facts: ofWorker, ...rest }: RouteGroup): void {
    const { journal, scenario, now } = this.#journey.service;
    // Drop the gaps of the whole journey, because the main process already reports them.
    const { lostRoutes: _, untestedJobs: __, suiteGaps: ___, notReplayed: ____, ...facts } = ofWorker;
    const group = { ...rest, facts };
    this.#groups.set(group.name, group);
    if (this.#isSaved) journal.record({ type: "related", at: now(), scenario, group });
  }
}

const UNFINISHED = "its worker ended before the last trial";
