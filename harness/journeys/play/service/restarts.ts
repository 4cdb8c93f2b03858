/** Kills and restarts the replicas and workers of the service. */
import { settleAll } from "../../../core/settle-all.ts";
import type { Variables } from "../../../model/run/controls.ts";
import type { UserRights } from "../../../service/stores/user-rights.ts";
import { until } from "../../../service/until.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import type { SignIns } from "./sign-ins.ts";
import { StartWrites } from "./start-writes.ts";
import { QUIET_MS, type Waits, type Watched } from "./waits.ts";

/** How long a restarted worker may take to ask its queue for a job. */
const WORKER_START_MS = 20_000;

export interface Restartable extends Watched {
  readonly waits: Waits;
  readonly rights: UserRights;
  readonly signIns: SignIns;
  readonly state: { checkpoint(): Promise<Checkpoint> };
}

export class Restarts {
  readonly startWrites = new StartWrites();
  /** Set when a control run has failed even after a restart. No more restarts are tried for control runs on this recording. */
  areUseless = false;
  readonly #target: Restartable;
  #beforeStart: Checkpoint | undefined;

  constructor(target: Restartable) {
    this.#target = target;
  }

  /**
   * Restarts the workers and the last replica, which gets `env` until its next restart. The first replica may hold
   * sessions, so it restarts only with `mayBeFirst`.
   */
  async spare(mayBeFirst: boolean, env?: Variables): Promise<void> {
    const { urls, controls, workers } = this.#target.service.running;
    const replicas = urls.length > 1 || mayBeFirst ? [urls.length - 1] : [];
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      await settleAll([...replicas.map((one) => controls.kill?.(one)), ...names.map((name) => workers?.kill(name))]);
      if (replicas.includes(0)) this.#target.signIns.noteRestart();
      for (const replica of replicas) await controls.restart?.(replica, env);
      await settleAll(names.map((name) => workers?.untilBack(name)));
    });
    await this.#target.waits.settle(QUIET_MS);
  }

  /** Restarts the queue workers, because they look for stalled and delayed jobs only at startup and on an in-memory timer. */
  async queueWorkers(): Promise<void> {
    const { workers } = this.#target.service.running;
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      if (names.length === 0) return this.all(async () => undefined);
      await settleAll(names.map((name) => workers?.kill(name)));
      const before = this.#target.gate.waitsForJobs;
      await settleAll(names.map((name) => workers?.untilBack(name)));
      await until(() => this.#target.gate.waitsForJobs > before, WORKER_START_MS);
    });
  }

  /** Restarts every process. `meanwhile` writes the stores while all are down, because a service may cache data at startup. */
  async all(meanwhile: () => Promise<unknown>): Promise<void> {
    const { urls, controls, workers } = this.#target.service.running;
    const names = workers?.all.map(({ name }) => name) ?? [];
    await this.#starting(async () => {
      await settleAll([
        ...urls.map((_, replica) => controls.kill?.(replica)),
        ...names.map((name) => workers?.kill(name)),
      ]);
      this.#target.signIns.noteRestart();
      await meanwhile();
      this.#target.gate.releasePolls();
      // Start all processes in parallel, since the migrations have already run.
      // A process that fails in a collision is started again.
      await settleAll([
        ...urls.map((_, replica) => controls.restart?.(replica)),
        ...names.map((name) => workers?.untilBack(name)),
      ]);
    });
  }

  /** Call this before a killed process starts again, so that its startup writes can be told apart. */
  async beforeStart(): Promise<void> {
    this.#beforeStart = await this.#target.state.checkpoint();
    this.#target.gate.releasePolls();
    await this.#target.rights.setStarting(true);
  }

  /** Call this when a restarted process is ready, to record what it wrote at startup. */
  async afterStart(): Promise<void> {
    this.#target.signIns.noteRestart();
    this.#target.polls.noteStart();
    await this.#target.rights.setStarting(false);
    await this.#target.waits.settle(QUIET_MS);
    if (this.#beforeStart) this.startWrites.note(this.#beforeStart, await this.#target.state.checkpoint());
  }

  async #starting(work: () => Promise<void>): Promise<void> {
    // Resume any paused polling statements, because a starting process may not become ready until one has finished.
    this.#target.gate.releasePolls();
    await this.#target.rights.setStarting(true);
    await this.#target.gate.asking(work);
    this.#target.polls.noteStart();
    await this.#target.rights.setStarting(false);
  }
}
