/** Kills and restarts the replicas and workers of the service. */
import { settleAll } from "../../../core/settle-all.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { until } from "../../../service/until.ts";
import type { Polls } from "../background/polls.ts";
import type { Gate } from "../gate/gate.ts";
import type { SignIns } from "./sign-ins.ts";
import type { UserRights } from "./user-rights.ts";

/** How long a restarted worker may take to ask its queue for a job. */
const WORKER_START_MS = 20_000;

export class Restarts {
  readonly #running: () => RunningTarget;
  readonly #gate: Gate;
  readonly #polls: Polls;
  readonly #rights: UserRights;
  readonly #signIns: SignIns;

  constructor(running: () => RunningTarget, gate: Gate, polls: Polls, rights: UserRights, signIns: SignIns) {
    this.#signIns = signIns;
    this.#running = running;
    this.#gate = gate;
    this.#polls = polls;
    this.#rights = rights;
  }

  /** Restarts the workers and the last replica. A single replica restarts only with `mayBeFirst`. */
  async spare(mayBeFirst: boolean): Promise<void> {
    const { urls, controls, workers } = this.#running();
    const replicas = urls.length > 1 || mayBeFirst ? [urls.length - 1] : [];
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      await settleAll([...replicas.map((one) => controls.kill?.(one)), ...names.map((name) => workers?.kill(name))]);
      if (replicas.includes(0)) this.#signIns.noteRestart();
      for (const replica of replicas) await controls.restart?.(replica);
      await settleAll(names.map((name) => workers?.untilBack(name)));
    });
  }

  /** Restarts the queue workers, because they look for stalled and delayed jobs only at startup and on an in-memory timer. */
  async queueWorkers(): Promise<void> {
    const { workers } = this.#running();
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      if (names.length === 0) return this.all(async () => undefined);
      await settleAll(names.map((name) => workers?.kill(name)));
      const before = this.#gate.waitsForJobs;
      await settleAll(names.map((name) => workers?.untilBack(name)));
      await until(() => this.#gate.waitsForJobs > before, WORKER_START_MS);
    });
  }

  /** Restarts every process. `meanwhile` writes the stores while all are down, because a service may cache data at startup. */
  async all(meanwhile: () => Promise<unknown>): Promise<void> {
    const { urls, controls, workers } = this.#running();
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      await settleAll([
        ...urls.map((_, replica) => controls.kill?.(replica)),
        ...names.map((name) => workers?.kill(name)),
      ]);
      this.#signIns.noteRestart();
      await meanwhile();
      this.#gate.releasePolls();
      // Start all processes in parallel, since the migrations have already run.
      // A process that fails in a collision is started again.
      await settleAll([
        ...urls.map((_, replica) => controls.restart?.(replica)),
        ...names.map((name) => workers?.untilBack(name)),
      ]);
    });
  }

  async #starting(work: () => Promise<void>): Promise<void> {
    // Resume any paused polling statements, because a starting process may not become ready until one has finished.
    this.#gate.releasePolls();
    await this.#rights.setStarting(true);
    await this.#gate.asking(work);
    this.#polls.noteStart();
    await this.#rights.setStarting(false);
  }
}
