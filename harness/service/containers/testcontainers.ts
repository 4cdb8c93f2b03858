/**
 * Loads testcontainers if it is installed. It is an optional peer dependency, because it would add a sixth to the
 * install size and only containers need it. This file declares the types that Idemproof uses, because the package may
 * be missing at build time.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Duplex, Readable, Writable } from "node:stream";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { correctSearch, type EngineSearch } from "./engine-search.ts";

interface Container {
  withLabels(labels: Readonly<Record<string, string>>): this;
  withEnvironment(environment: Readonly<Record<string, string>>): this;
  withCommand(command: readonly string[]): this;
  withExposedPorts(port: number): this;
  withHealthCheck(check: HealthCheck): this;
  withWaitStrategy(strategy: WaitStrategy): this;
  withLogConsumer(consumer: (stream: NodeJS.ReadableStream) => void): this;
  start(): Promise<StartedContainer>;
}

/** Times in milliseconds. */
interface HealthCheck {
  readonly test: readonly [kind: "CMD-SHELL", command: string];
  readonly interval: number;
  readonly timeout: number;
  readonly retries: number;
}

interface WaitStrategy {
  withStartupTimeout(ms: number): this;
}

interface StartedContainer {
  getId(): string;
  getHost(): string;
  getMappedPort(port: number): number;
}

/** The API of the Docker engine, as the package dockerode offers it. */
export interface Engine {
  readonly modem: {
    readonly socketPath?: string;
    readonly host?: string;
    readonly port?: string | number;
    demuxStream(stream: Readable, output: Writable, errors: Writable): void;
  };
  getImage(name: string): { inspect(): Promise<{ readonly Config?: ImageConfig; readonly RootFS?: object }> };
  createContainer(options: object): Promise<unknown>;
  listContainers(options: object): Promise<readonly { readonly Id: string }[]>;
  getContainer(id: string): EngineContainer;
}

export interface EngineContainer {
  inspect(): Promise<ContainerFacts>;
  changes(): Promise<readonly { readonly Path: string }[] | null>;
  attach(options: object): Promise<Duplex>;
  start(): Promise<unknown>;
  pause(): Promise<unknown>;
  unpause(): Promise<unknown>;
  kill(options: { readonly signal: string }): Promise<unknown>;
  exec(options: object): Promise<{
    start(options: object): Promise<Readable>;
    inspect(): Promise<{ readonly ExitCode: number | null }>;
  }>;
  putArchive(archive: Readable, options: { readonly path: string }): Promise<unknown>;
  /** Resolves when the container has ended. */
  wait(): Promise<{ readonly StatusCode: number }>;
  remove(options: object): Promise<unknown>;
}

export interface ImageConfig {
  readonly Env?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Volumes?: object | null;
  readonly ExposedPorts?: object | null;
  readonly StopSignal?: string;
  /** Times in nanoseconds. */
  readonly Healthcheck?: {
    readonly Test?: readonly string[];
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly StartPeriod?: number;
    readonly Retries?: number;
  };
}

export interface ContainerFacts {
  readonly Config: ImageConfig;
  readonly Mounts: readonly Readonly<{ Name?: string; Source: string; Destination: string; RW: boolean }>[];
  readonly HostConfig: { readonly NetworkMode: string };
  readonly State: { readonly Running: boolean; readonly Paused: boolean };
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>> };
}

interface ComposeEnvironment {
  withProjectName(name: string): this;
  withEnvironment(environment: Readonly<Record<string, string>>): this;
  withAutoCleanup(isOn: boolean): this;
  withClientOptions(options: { readonly commandOptions: readonly string[] }): this;
  up(): Promise<unknown>;
}

interface Testcontainers {
  readonly GenericContainer: new (image: string) => Container;
  readonly DockerComposeEnvironment: new (directory: string, file: string) => ComposeEnvironment;
  readonly Wait: { forHealthCheck(): WaitStrategy };
  getContainerRuntimeClient(): Promise<{ readonly container: { readonly dockerode: Engine } }>;
}

const NAME = "testcontainers";
const VERSION = "11.14";

let search: EngineSearch | undefined;

/** Searches next to this package, in the working directory, and in `NODE_PATH`. */
export async function testcontainers(): Promise<Testcontainers> {
  for (const place of [import.meta.url, pathToFileURL(join(process.cwd(), "package.json"))]) {
    const path = resolved(place);
    if (path === null) continue;
    const loaded = (await import(pathToFileURL(path).href)) as Testcontainers;
    search ??= corrected(path);
    return loaded;
  }
  throw new Error(
    `found no package ${NAME}, expected it beside idemproof: run npm install --no-save ${NAME}@${VERSION}`,
  );
}

function corrected(path: string): EngineSearch {
  try {
    // The peer dependency allows any version, so that the user's own older one does not stop the install of Idemproof.
    const { version } = createRequire(path)("../package.json") as { readonly version: string };
    if (version.localeCompare(VERSION, "en", { numeric: true }) < 0) throw new Error(`${version} is too old`);
    return correctSearch(path);
  } catch (error) {
    const found = `found a version of ${NAME} that Idemproof does not know (${messageOf(error).split("\n")[0]})`;
    throw new Error(`${found}: run npm install --no-save ${NAME}@${VERSION}`, { cause: error });
  }
}

function resolved(place: string | URL): string | null {
  return orElse(() => createRequire(place).resolve(NAME), null);
}

/**
 * Connects to the Docker engine at `DOCKER_HOST` or, if that is not set, at the default sockets. Throws if no engine
 * responds.
 */
export async function engine(): Promise<Engine> {
  const { getContainerRuntimeClient } = await testcontainers();
  try {
    return (await getContainerRuntimeClient()).container.dockerode;
  } catch (error) {
    const place = process.env["DOCKER_HOST"] || "the usual sockets (DOCKER_HOST is not set)";
    if (search?.hasResponse) {
      const found = `found a Docker engine at ${place} that ${NAME} cannot use`;
      throw new Error(`${found}: DEBUG=${NAME} shows the reason`, { cause: error });
    }
    throw new Error(
      `found no Docker engine that responds at ${place}, expected a running one: start Docker, or set DOCKER_HOST`,
      { cause: error },
    );
  }
}
