/**
 * One container of a compose stack. A started container has the interface of a process, so faults and readiness checks
 * work on both.
 */
import { once } from "node:events";
import { type Duplex, PassThrough, type Readable } from "node:stream";
import { text as textOf } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { ContainerFacts, EngineContainer } from "../containers/testcontainers.ts";
import { ProcessLog } from "../process/process-log.ts";
import type { Exit, KeptProcess } from "../process/reaper.ts";
import type { DockerContext } from "./docker.ts";

/** How long to wait after a container exits for its remaining output to reach the log. */
const LAST_LINES_MS = 1_000;
const EXEC_MS = 30_000;

export interface ExecResult {
  /** Null if the command timed out. */
  readonly code: number | null;
  readonly output: string;
}

export class StackContainer {
  readonly name: string;
  readonly #context: DockerContext;
  readonly log: string;
  readonly #container: EngineContainer;
  /** The container's configuration as Compose created it. */
  #original: ContainerFacts | null = null;
  #added: Variables = {};

  constructor(context: DockerContext, name: string, log: string) {
    this.name = `${context.project}-${name}`;
    this.#context = context;
    this.log = log;
    this.#container = context.engine.getContainer(this.name);
  }

  /** `added` are variables in addition to those of the compose file. */
  async start(added: Variables = {}): Promise<KeptProcess> {
    return (await this.#launch(added, false)).process;
  }

  /** Starts the container, and returns its stdin and stdout. Only stderr goes to the log. */
  startPiped(): Promise<{ readonly process: KeptProcess; readonly input: Duplex; readonly output: Readable }> {
    return this.#launch({}, true);
  }

  async address(): Promise<string> {
    const { NetworkSettings } = await this.#container.inspect();
    return Object.values(NetworkSettings.Networks)[0]?.IPAddress ?? "";
  }

  async writableMounts(): Promise<ContainerFacts["Mounts"]> {
    return (await this.#container.inspect()).Mounts.filter(({ RW }) => RW);
  }

  /** The paths outside all mounts that differ from the image. */
  async changedPaths(): Promise<readonly string[]> {
    const paths = ((await this.#container.changes()) ?? []).map(({ Path }) => Path);
    const folders = new Set(paths.map((path) => path.replace(/\/[^/]*$/, "")));
    // Skip `/tmp` itself, because it changes with each temporary file.
    return paths.filter((path) => !folders.has(path) && path !== "/tmp");
  }

  async exec(command: readonly string[], limitMs = EXEC_MS, user = ""): Promise<ExecResult> {
    const exec = await this.#container.exec({ Cmd: command, User: user, AttachStdout: true, AttachStderr: true });
    const stream = await exec.start({});
    const timer = setTimeout(() => stream.destroy(), limitMs);
    const [output] = this.#split(stream, true);
    const text = await textOf(output).finally(() => clearTimeout(timer));
    return { code: (await exec.inspect()).ExitCode, output: text };
  }

  async extract(archive: Readable, path: string): Promise<void> {
    await this.#container.putArchive(archive, { path });
  }

  async #launch(added: Variables, isPiped: boolean) {
    if (this.#context.reaper.isEnding) throw new Failure("target-lost", "the environment is being removed");
    try {
      if (!isDeepStrictEqual(added, this.#added)) await this.#recreate(added);
      const input = await this.#container.attach({
        hijack: true,
        stream: true,
        stdin: isPiped,
        stdout: true,
        stderr: true,
      });
      const [output, errors] = this.#split(input, false);
      await this.#container.start().catch((error: unknown) => {
        input.destroy();
        throw error;
      });
      const log = new ProcessLog(this.log, this.#context.secrets);
      for (const source of isPiped ? [errors] : [output, errors]) log.take(source);
      return { process: this.#watch(log), input, output };
    } catch (error) {
      const name = this.name.slice(this.#context.project.length + 1);
      throw new Failure("not-ready", `the container ${name} does not start: ${messageOf(error)}`, { cause: error });
    }
  }

  #split(stream: Readable, isMerged: boolean): readonly [PassThrough, PassThrough] {
    const output = new PassThrough();
    const errors = isMerged ? output : new PassThrough();
    this.#context.engine.modem.demuxStream(stream, output, errors);
    // Close our end of the hijacked connection, which otherwise stays open after the engine closes its end.
    stream.once("end", () => stream.destroy());
    const end = (): void => void [output, errors].map((one) => one.end());
    once(stream, "close").then(end, end);
    return [output, errors];
  }

  #watch(log: ProcessLog): KeptProcess {
    const container = this.#container;
    const exited = container
      .wait()
      .then(({ StatusCode }): Exit => ({ code: StatusCode, signal: null }))
      .catch((): Exit => ({ code: null, signal: "SIGKILL" }))
      .then(async (exit) => {
        await Promise.race([log.close(), sleep(LAST_LINES_MS, undefined, { ref: false })]);
        process.exit = exit;
        return exit;
      });
    const signal = async (name: NodeJS.Signals): Promise<void> => {
      if (process.exit !== null) return;
      await this.#send(name).catch(async (error: unknown) => {
        // Ignore the error if the container has exited or is already in the requested state. Signals to a process
        // behave the same way.
        const { State } = await container.inspect();
        if (State.Running && (name !== "SIGSTOP" || !State.Paused) && (name !== "SIGCONT" || State.Paused)) throw error;
      });
    };
    const process = { pid: 0, log: this.log, exited, exit: null as Exit | null, signal };
    return process;
  }

  /** Maps SIGSTOP and SIGCONT to pause and unpause, because a signal reaches only the first process of a container. */
  async #send(name: NodeJS.Signals): Promise<unknown> {
    if (name === "SIGSTOP") return this.#container.pause();
    if (name === "SIGCONT") return this.#container.unpause();
    const signal = name === "SIGTERM" ? (await this.#container.inspect()).Config.StopSignal || name : name;
    return this.#container.kill({ signal });
  }

  /** Recreates the container, because variables cannot be changed in place. Its volumes are kept. */
  async #recreate(added: Variables): Promise<void> {
    this.#original ??= await this.#container.inspect();
    const { Config, HostConfig, NetworkSettings } = this.#original;
    const kept = (Config.Env ?? []).filter((line) => !Object.hasOwn(added, line.replace(/=.*/s, "")));
    const Env = [...kept, ...Object.entries(added).map(([name, text]) => `${name}=${text}`)];
    const isJoined = HostConfig.NetworkMode.startsWith("container:");
    await this.#container.remove({ force: true, v: true });
    const _body = {
      ...Config,
      ...(isJoined
        ? { Hostname: "", ExposedPorts: {} }
        : { NetworkingConfig: { EndpointsConfig: NetworkSettings.Networks } }),
      Env,
      HostConfig,
    };
    // Pass `_query` explicitly. Otherwise the Docker client library also puts the environment variables into the URL.
    await this.#context.engine.createContainer({ _query: { name: this.name }, _body });
    this.#added = added;
  }
}
