/** Starts and ends the worker processes of a run. */

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { warn } from "../../../core/warning.ts";
import type { Event, RunFacts } from "../../../model/run/event.ts";
import type { RouteChoice } from "../../../model/run/route-choice.ts";
import type { EarlierRuns } from "../../../model/run/saved-progress.ts";
import type { RunningWorker, WorkerMessage, Workers } from "../../../model/run/workers.ts";
import { keptSecrets } from "../../../model/target/secrets.ts";
import type { Environments } from "../../../operations/run/environments.ts";
import type { Stage } from "../../../operations/run/stage.ts";
import { shownPath } from "../../reports/shown-path.ts";
import type { WatchChoices } from "../failure-watch.ts";
import type { Numbering } from "../stages.ts";
import { machineRoom, usualWorkers } from "./worker-count.ts";
import type { ToWorker, WorkerOptions, WorkerOrder } from "./worker-order.ts";

/** Each worker numbers its attempts from its own multiple of this, so that the numbers are unique in the run. */
const ATTEMPTS_OF_WORKER = 1_000_000;
/** A stopped worker is killed if it needs longer to send its records, or to exit. Its reaper then cleans up. */
const STOP_MS = { records: 1_500, exit: 6_000 };
const NO_RUNS: EarlierRuns = { count: 0, routes: [], events: [], lastAt: 0, lastAttempt: 0, ranCalls: [] };

export interface WorkerChoices {
  /** The value of `--workers`. */
  readonly count: number | undefined;
  readonly watch: WatchChoices;
  readonly onEvent: (event: Event) => void;
}

interface Setting {
  readonly stage: Stage;
  readonly run: RunFacts;
  readonly environments: Environments;
  readonly numbering: Numbering;
  readonly earlier: EarlierRuns | undefined;
}

export class WorkerProcesses implements Workers, AsyncDisposable {
  readonly #choices: WorkerChoices;
  readonly #options: WorkerOptions;
  readonly #setting: Setting;
  readonly #children: ChildProcess[] = [];

  constructor(choices: WorkerChoices, options: WorkerOptions, setting: Setting) {
    this.#choices = choices;
    this.#options = options;
    this.#setting = setting;
  }

  countFor(routes: number, ofJourney: string | undefined): number {
    const { count } = this.#choices;
    const { environments, stage, earlier } = this.#setting;
    const obstacle = environments.openAnother ? ofJourney : "its copies would share a server, or `start.prepare`";
    if (obstacle !== undefined) {
      if (count !== undefined && count > 1)
        warn(`--workers is ignored, because the service runs only once: ${obstacle}`);
      return 1;
    }
    if (count !== undefined) return Math.min(count, routes);
    const readyMs = (stage.running.folder?.startMs ?? 0) + (stage.now() - (earlier?.lastAt ?? 0)) / 1000;
    return usualWorkers(routes, { ...machineRoom(), readyMs, leftMs: this.#leftMs ?? Infinity });
  }

  record(event: Event): void {
    // Bypass the journal's listeners, because they expect only the events of this process's own trials.
    this.#setting.stage.journal.recordText(JSON.stringify(event));
    this.#choices.onEvent(event);
  }

  start(chosen: RouteChoice, onMessage: (message: WorkerMessage) => void): RunningWorker {
    const number = this.#children.length + 2;
    const directory = join(this.#options.directory, "logs", `worker-${number}`);
    const log = openSync(`${directory}.log`, "w");
    // Only this process handles Ctrl-C. A worker exits when its channel closes.
    const child = fork(join(import.meta.dirname, "worker-process.js"), [String(number)], {
      execArgv: [],
      detached: true,
      serialization: "advanced",
      stdio: ["ignore", log, log, "ipc"],
    });
    closeSync(log);
    this.#children.push(child);
    const ended = new Promise<string | undefined>((resolve) => {
      child.on("message", (text: string) => {
        const message: WorkerMessage = JSON.parse(text);
        onMessage(message);
        if (message.type === "end") resolve(undefined);
      });
      child.on("error", ({ message }) => resolve(message));
      child.on("close", (code, signal) =>
        resolve(
          `its process ended with ${signal ?? `the exit code ${code}`}. Its log is ${shownPath(`${directory}.log`)}`,
        ),
      );
    });
    send(child, this.#orderOf(chosen, number, directory));
    const stop = (): void => {
      send(child, "stop");
      const timer = setTimeout(() => child.kill("SIGKILL"), STOP_MS.records);
      void ended.then(() => clearTimeout(timer));
    };
    return { name: `worker ${number}`, ended, stop };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const running = this.#children.filter(({ pid, exitCode, signalCode }) => pid && exitCode === null && !signalCode);
    const timer = setTimeout(() => running.map((one) => one.kill("SIGKILL")), STOP_MS.exit);
    await Promise.allSettled(running.map((one) => once(one, "exit")));
    clearTimeout(timer);
  }

  get #leftMs(): number | undefined {
    const { scenariosUntil } = this.#options.size;
    return scenariosUntil && scenariosUntil - performance.now();
  }

  #orderOf(chosen: RouteChoice, number: number, directory: string): WorkerOrder {
    const { stage, run, environments, numbering, earlier = NO_RUNS } = this.#setting;
    const { since, sources: _, texts: __, routesInCode: ___, ...target } = stage.target;
    const { size, backends = {}, timeoutMs } = this.#options;
    const { journey, routes = [] } = chosen.share ?? {};
    const own = earlier.routes.filter(
      (one) => one.journey === journey && one.records.some(({ group }) => routes.includes(group.facts.route)),
    );
    return {
      target,
      environmentSecrets: keptSecrets(),
      newCalls: since?.newCalls?.all,
      chosen,
      options: { size, backends, directory, timeoutMs },
      prepared: environments.preparation.done,
      numbering: {
        ...numbering,
        idPrefix: `${numbering.idPrefix}worker-${number}-`,
        lastAttempt: numbering.lastAttempt + (number - 1) * ATTEMPTS_OF_WORKER,
      },
      history: stage.journal.path,
      run,
      watch: this.#choices.watch,
      earlier: { ...earlier, routes: own, events: [] },
      leftMs: this.#leftMs,
    };
  }
}

/** Ignores an error, because `ended` says why a worker is gone. */
function send(child: ChildProcess, message: ToWorker): void {
  child.send(message, () => undefined);
}
