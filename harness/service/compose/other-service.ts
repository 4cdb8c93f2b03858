/** A service that is neither a store nor under test, such as a worker or a migration. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { unlessAborted } from "../abort.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { type KeptProcess, lastLines } from "../process/reaper.ts";
import type { DockerContext } from "./docker.ts";
import { isAwaited, type Project, portsOf, type Service } from "./project.ts";

const PAUSE_MS = { first: 250, max: 2_000 };
/** After this many failures in a row, a service counts as broken. Earlier ones may mean that a dependency is not ready. */
const FAILURES_MAX = 3;
/** A service counts as started after it has run for this long. */
const STABLE_MS = 1_000;
const ONE_OFF_NAME = /migrat|flyway|liquibase|alembic|dbmate|(^|[-_.])(seed(er)?|init|setup|schema)($|[-_.])/;
const ONE_OFF_COMMAND = /(^|[\s/:])(migrate|alembic upgrade|db push|db upgrade)\b/;

export function restartsAfterFailure({ restart = "no", deploy }: Service): boolean {
  return restart !== "no" || (deploy?.restart_policy !== undefined && deploy.restart_policy.condition !== "none");
}

/**
 * Guesses whether a service is a one-off task. Many compose files start a migration without making other services wait
 * for it.
 */
export function looksOneOff(project: Project, name: string): boolean {
  const service = project.services[name] ?? {};
  const lastCommand = (service.command ?? []).join(" ").replace(/.*(&&|;|\n(?=.))/s, "");
  return (ONE_OFF_NAME.test(name) || ONE_OFF_COMMAND.test(lastCommand)) && portsOf(service).length === 0;
}

export class OtherService {
  readonly #context: DockerContext;
  readonly #name: string;
  readonly #definition: Service;
  readonly #isOneOff: boolean;
  readonly #start: () => Promise<KeptProcess>;
  #process: KeptProcess;
  readonly #firstStartedAt = performance.now();
  #startedAt = performance.now();
  #failures = 0;
  #isUp = false;
  #isKilled = false;

  constructor(
    context: DockerContext,
    project: Project,
    name: string,
    first: KeptProcess,
    start: () => Promise<KeptProcess>,
  ) {
    this.#context = context;
    this.#name = name;
    this.#definition = project.services[name] ?? {};
    this.#isOneOff = isAwaited(project, name) || looksOneOff(project, name);
    this.#start = start;
    this.#process = first;
    // Ignore errors, because a restart fails while the environment is being removed.
    this.#supervise().catch(() => undefined);
  }

  get process(): KeptProcess {
    return this.#process;
  }

  async kill(): Promise<void> {
    const { process } = this;
    this.#isKilled = true;
    await process.signal("SIGKILL");
    await process.exited;
  }

  get isDone(): boolean {
    const restarts = /always|unless-stopped/.test(this.#definition.restart ?? "") && !this.#isOneOff;
    return this.#process.exit?.code === 0 && !restarts;
  }

  /** Resolves when the service has exited with code 0. With `mayStay`, it also resolves at the time limit. */
  async completed(limitMs: number, mayStay: boolean): Promise<void> {
    const end = this.#firstStartedAt + limitMs;
    while (!this.isDone) {
      await this.#throwIfBroken(0);
      if (performance.now() > end) {
        if (mayStay) return;
        throw await this.#failure(`was not done within ${limitMs} ms (start.prepareMs)`);
      }
      await this.#tick();
    }
  }

  /** Call this method when all the service's dependencies are up. Throws if the service keeps exiting. */
  async settled(): Promise<void> {
    const before = this.#failures;
    const isStable = (): boolean =>
      this.#process.exit === null && (this.#failures === 0 || performance.now() - this.#startedAt > STABLE_MS);
    while (!this.isDone && !isStable() && this.#process.exit?.code !== 0) {
      await this.#throwIfBroken(before);
      await this.#tick();
    }
    this.#isUp = true;
  }

  /** Restarts the service whatever its restart policy is, as `start.beside` does, because faults also kill workers. */
  async #supervise(): Promise<void> {
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const { code } = await this.#process.exited;
      if (this.isDone || this.#isFinal || this.#context.reaper.isEnding) return;
      if (this.#isKilled || performance.now() - this.#startedAt > 10 * STABLE_MS)
        [this.#failures, pauseMs] = [0, PAUSE_MS.first];
      this.#isKilled = false;
      if (code !== 0) this.#failures += 1;
      if (this.#isUp && this.#failures === 2 * FAILURES_MAX)
        warn(`the service ${this.#name} keeps ending (its output is in ${this.#process.log})`);
      await sleep(pauseMs, undefined, { ref: false });
      this.#process = await this.#start();
      this.#startedAt = performance.now();
    }
  }

  /** True if the service must not be restarted: it is a one-off task, such as a migration, without a restart policy. */
  get #isFinal(): boolean {
    return this.#isOneOff && !restartsAfterFailure(this.#definition);
  }

  async #throwIfBroken(failuresBefore: number): Promise<void> {
    const { exit } = this.#process;
    if (
      exit !== null &&
      (this.#isFinal || this.#failures - failuresBefore >= FAILURES_MAX || this.#context.reaper.isEnding)
    )
      throw await this.#failure(`ended with ${exitInWords(exit)}`);
  }

  #tick(): Promise<unknown> {
    return unlessAborted(this.#context.signal, sleep(20));
  }

  async #failure(problem: string): Promise<Failure> {
    const lines = await lastLines(this.#process.log);
    const fix = `If the test does not need it, add \`without: [${this.#name}]\` to start.compose`;
    const message = `the service ${this.#name} ${problem}; its last lines:\n${lines}\n${fix}`;
    return new Failure("not-ready", message, { service: { at: "start" } });
  }
}
