/** One replica of the target: a process on ports of its own that faults can end and start again. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, type LikelyFix } from "../../core/fail.ts";
import { filledIn } from "../../core/placeholder.ts";
import { lossInWords, sendOnce } from "../../http/burst/send-once.ts";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import type { Variables } from "../../model/run/controls.ts";
import { excerpt, type HttpRequest, type Outcome } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { accepts, freePort } from "../network/port.ts";
import type { KeptProcess, Reaper } from "../process/reaper.ts";
import { noteProcesses } from "../ran-code/code-notes.ts";
import { retry } from "../retry.ts";
import { withConfigFiles } from "../start/config-files.ts";
import { likelyFix } from "../start/likely-fix.ts";
import { Patience } from "../start/patience.ts";
import { namedPorts } from "../start/start-names.ts";
import { ClosedPort, NoResponse, type Readiness, startOnFreePort, untilReady } from "../start/start-on-free-port.ts";
import { type CommandOptions, type Names, targetCommand } from "../start/target-command.ts";
import type { Database } from "../store.ts";
import { type OtherPort, otherPortWatch } from "./other-port.ts";
import { NotReadyResponse, readinessNews } from "./readiness-news.ts";

/** The advice for a further replica that has ended without a known cause. */
export const ONE_PROCESS: LikelyFix = { text: "if your service can run only as one process, write start.replicas: 1" };

/** The timeout for one readiness request. */
const READY_REQUEST_MS = 2_000;
/** The grace period after SIGTERM. The replica is then killed, as in a real deployment. */
const STOP_MS = 5_000;
const RESTART_MS = 500;
/**
 * How often a restart is tried. It can conflict with other replicas, as when it creates tables, and a real deployment
 * would retry too.
 */
const RESTART_TRIES = 3;

export interface Replica {
  readonly url: URL;
  readonly http2Url: URL | null;
  /** What each `${name}` stands for in this replica. */
  readonly names: Names;
  /** The process that runs now. */
  readonly process: KeptProcess;
  /** True from when a fault stops the replica until it has been restarted. */
  readonly isKilled: boolean;
  /** The replica exited by itself and is being restarted. */
  isComingBack: boolean;
  /** Called when the replica has ended by itself after it was ready. */
  onEnd: (() => void) | null;
  /**
   * Restarts a replica that exited by itself, with the same variables. Resolves to true if it is ready or a fault now
   * controls it.
   */
  comeBack(): Promise<boolean>;
  kill(): Promise<void>;
  /** Asks the replica to end, and resolves when it has. */
  stop(): Promise<void>;
  /**
   * Restarts the replica on the same ports, with these additional variables, whose `${names}` are filled in. Resolves
   * when the replica is ready.
   */
  restart(env?: Variables): Promise<void>;
  /** Uses the readiness check of these `start` settings for all later restarts. */
  useReadyOf(start: ReplicaOptions["start"]): void;
  /** The time in the `Date` header of a response (RFC 9110 section 6.6.1), or null without one. */
  clock(): Promise<Date | null>;
}

/** Runs replicas as containers instead of processes. */
export interface ReplicaContainers {
  /** True if the restart policy restarts a replica that exits before it is ready. */
  readonly restartsAtStart: boolean;
  /** The replica becomes reachable at the loopback port `names.port`. */
  startReplica(number: number, names: Names, env: Variables): Promise<KeptProcess>;
  hasEnded(number: number): boolean;
}

export interface ReplicaOptions extends CommandOptions {
  readonly containers?: ReplicaContainers;
  readonly logs: string;
  readonly hasHttp2: boolean;
  /** Any response from the ready path counts as ready. */
  readonly takesAnyResponse?: boolean;
  /** If true, the start fails as soon as a replica listens on another port. Otherwise that is only a warning. */
  readonly endsAtOtherPort?: boolean;
  /** The values of `${name}` placeholders. The ports and the replica's number are added later. */
  readonly names: Names;
  /**
   * The preferred port of the first replica. It is chosen early, because workers start first and may need to call it.
   */
  readonly firstPort?: number;
  /** The databases whose statements show the progress of a slow start. */
  readonly databases?: readonly Database[];
  /** Placeholder values that differ for each replica. */
  readonly namesOfReplica?: (replica: number) => Names;
  /** Whether a replica takes messages from a queue. */
  readonly isConsuming?: (replica: number) => boolean;
  /** Wraps a replica's first start, and may retry it after a failure. */
  readonly withRetry?: (start: () => Promise<Replica>) => Promise<Replica>;
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
}

export async function startReplica(reaper: Reaper, options: ReplicaOptions, number: number): Promise<Replica> {
  const { containers, start, signal, withRetry = (once) => once() } = options;
  return retry(() => withRetry(() => startOnce(reaper, options, number)), {
    pauseMs: RESTART_MS,
    withinMs: start.readyMs,
    isTemporary: () => containers?.restartsAtStart === true && containers.hasEnded(number),
    signal,
  });
}

function startOnce(reaper: Reaper, options: ReplicaOptions, number: number): Promise<Replica> {
  // Do not check ports in a container, where the service chooses its own.
  const ports: string[] | undefined = options.containers ? undefined : [];
  const watch = otherPortWatch(number, options.signal);
  let started: Replica | undefined;
  let elsewhere: OtherPort | null = null;
  const fixIn = (log: string) => (elsewhere === null ? likelyFix(log, ports) : { text: elsewhere.message });
  const news = readinessNews(`replica ${number}`, options.onStep, (log) => fixIn(log)?.text ?? null);
  return startOnFreePort({
    ...readinessOf(options, number, options.databases),
    port: number === 0 ? options.firstPort : undefined,
    fixIn: (log) => fixIn(log) ?? (number > 0 && started?.process.exit ? ONE_PROCESS : null),
    onProblem: async (problem, log) => {
      if (!(problem instanceof ClosedPort)) elsewhere = null;
      else if (started && ports) elsewhere ??= await watch(started.process, started.names);
      if (elsewhere !== null && options.endsAtOtherPort) throw elsewhere;
      await news(problem, log);
    },
    start: async (port) => {
      const names = await withConfigFiles(reaper, options.start, {
        ...options.names,
        ...options.namesOfReplica?.(number),
        ...(await namedPorts(options.start, "port")),
        port: String(port),
        replica: String(number),
        http2Port: options.hasHttp2 ? String(await freePort()) : "",
      });
      ports?.push(
        ...Object.entries(names).flatMap(([name, value]) =>
          /^(port|sharedPort|http2Port)\b/.test(name) && value ? value : [],
        ),
      );
      const replica = new StartedReplica(reaper, options, number, names);
      await replica.start();
      started = replica;
      return replica;
    },
    check: (replica) => replica.check().then(noteProcesses),
  });
}

/**
 * Omit `databases` for a restart. Other processes use them then, so their statements show no progress of this replica.
 */
function readinessOf(
  { start, signal, onStep }: ReplicaOptions,
  number: number,
  databases?: readonly Database[],
): Readiness {
  const name = `replica ${number}`;
  const echo = start.ready === undefined ? undefined : echoOf(start.ready);
  const patienceFor = (process: KeptProcess) =>
    new Patience({ process, databases, echo }, start.readyMs, (progress) => onStep(`${name} is starting: ${progress}`));
  return { name, replica: number, readyMs: start.readyMs, readyMsKey: "start.readyMs", signal, patienceFor };
}

/** A pattern for log lines that mention the path of the readiness request. */
function echoOf(ready: string): RegExp {
  const path = ready.replace(/^\S+ /, "").replaceAll(/[^\w/]/g, ".");
  return new RegExp(`(^|[\\s"'=])${path}($|[\\s"',])`);
}

class StartedReplica implements Replica {
  readonly url: URL;
  readonly http2Url: URL | null;
  readonly names: Names;
  isKilled = false;
  isComingBack = false;
  onEnd: (() => void) | null = null;
  readonly #reaper: Reaper;
  #options: ReplicaOptions;
  readonly #number: number;
  #process: KeptProcess | null = null;
  /** The additional variables of the last start. */
  #added: Variables = {};

  constructor(reaper: Reaper, options: ReplicaOptions, number: number, names: Names) {
    this.#reaper = reaper;
    this.#options = options;
    this.#number = number;
    this.names = names;
    const { port, http2Port } = names;
    this.url = new URL(`http://127.0.0.1:${port}`);
    this.http2Url = http2Port === "" ? null : new URL(`http://127.0.0.1:${http2Port}`);
  }

  get process(): KeptProcess {
    if (this.#process === null) throw new Error(`replica ${this.#number} was never started`);
    return this.#process;
  }

  useReadyOf({ ready, readyStatus, readyMs }: ReplicaOptions["start"]): void {
    const start = { ...this.#options.start, ready, readyStatus, readyMs };
    this.#options = { ...this.#options, start, takesAnyResponse: false };
  }

  async start(env: Variables = {}): Promise<void> {
    this.#added = env;
    const process = await (this.#options.containers?.startReplica(this.#number, this.names, env) ?? this.#spawn(env));
    this.#process = process;
    void process.exited.then(() => {
      if (process === this.#process && !this.isKilled && !this.isComingBack) this.onEnd?.();
    });
  }

  /** The readiness check. Throws unless the ready path returns a 2xx and the HTTP/2 port, if any, is open. */
  async check(): Promise<void> {
    const { start, secrets, isConsuming, takesAnyResponse = false } = this.#options;
    const { ready } = start;
    if (ready === undefined) {
      if (isConsuming?.(this.#number)) return;
      throw new NoResponse("it does not consume from a queue yet, expected a consumer at the broker in ${amqp}");
    }
    const outcome = await this.#askReady(ready);
    if (outcome.kind !== "responded") {
      const Problem =
        outcome.reason === "ECONNREFUSED" ? ClosedPort : outcome.reason === "timeout" ? NoResponse : Error;
      throw new Problem(`${ready} got ${lossInWords(outcome, READY_REQUEST_MS)}, expected a 2xx`);
    }
    const { status } = outcome;
    if (!takesAnyResponse && status !== start.readyStatus && (status < 200 || status > 299)) {
      const body = excerpt(redacted(outcome.body.text, secrets));
      throw new NotReadyResponse(
        "not-ready",
        `${ready} got ${status}, expected a 2xx${body && ` (body: ${JSON.stringify(body)})`}`,
        { refusal: { status: outcome.status, shown: `${status} ${body}` } },
      );
    }
    if (this.http2Url === null || (await accepts(Number(this.http2Url.port)))) return;
    throw new Error(`${ready} got a response, but nothing listens at \${http2Port} (${this.http2Url.port})`);
  }

  async kill(): Promise<void> {
    this.isKilled = true;
    await this.process.signal("SIGKILL");
    await this.process.exited;
  }

  async stop(): Promise<void> {
    if (this.process.exit !== null) return;
    this.isKilled = true;
    await this.process.signal("SIGTERM");
    const exit = await withTimeLimit(this.process.exited, STOP_MS);
    if (exit === null) await this.kill();
  }

  async restart(env?: Variables): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.#restartOnce(env);
      } catch (error) {
        const hasFailedByItself = this.isKilled && Boolean(this.process.exit?.code);
        if (tries === RESTART_TRIES || !hasFailedByItself || !(error instanceof Failure)) throw error;
        this.#options.onStep(`replica ${this.#number} ended during its restart, so it is started once more`);
        await sleep(RESTART_MS, undefined, { signal: this.#options.signal });
      }
    }
  }

  async #restartOnce(env?: Variables): Promise<void> {
    await this.start(env);
    await untilReady(this.process, () => this.check(), readinessOf(this.#options, this.#number));
    this.isKilled = false;
  }

  async comeBack(): Promise<boolean> {
    const ended = this.process;
    // A fault that restarts replicas may already have handled this one.
    if (this.isKilled || ended.exit === null) return true;
    try {
      await this.#restartOnce(this.#added);
      return true;
    } catch {
      // Kill a process that runs but is not ready, because it would keep the port.
      if (!this.isKilled && this.process.exit === null) {
        await this.process.signal("SIGKILL");
        await this.process.exited;
      }
      return this.isKilled;
    }
  }

  async clock(): Promise<Date | null> {
    const { ready } = this.#options.start;
    if (ready === undefined) return null;
    const outcome = await this.#askReady(ready);
    const date = outcome.kind === "responded" ? new Date(outcome.headers["date"] ?? "") : null;
    return date === null || Number.isNaN(date.getTime()) ? null : date;
  }

  #spawn(env: Variables): Promise<KeptProcess> {
    const { start, logs } = this.#options;
    const command = targetCommand(
      this.#options,
      start.command ?? "",
      this.names,
      join(logs, `replica-${this.#number}.log`),
    );
    const added = Object.entries(env).map(([name, text]) => [name, filledIn(text, this.names)]);
    const sender = { replica: this.#number };
    return this.#reaper.start({ ...command, sender, env: { ...command.env, ...Object.fromEntries(added) } });
  }

  #askReady(ready: string): Promise<Outcome> {
    const { signal } = this.#options;
    const [method = "GET", path = "/"] = ready.split(" ");
    const request: HttpRequest = { method, path, headers: {}, body: "" };
    return sendOnce(this.url, request, { timeoutMs: READY_REQUEST_MS, signal });
  }
}
