import { Failure } from "../core/fail.ts";
import { namesIn, withoutParts } from "../core/placeholder.ts";
import { settleAll } from "../core/settle-all.ts";
import type { TargetFile } from "../model/target/target.ts";
import { Broker } from "./broker/broker.ts";
import { SharedRabbitmq } from "./broker/shared-rabbitmq.ts";
import type { Stack } from "./compose/stack.ts";
import { DATABASE_AUTHORITY } from "./databases/database-tls.ts";
import { type StartedDatabase, startDatabases, urlsOf } from "./databases/databases.ts";
import type { EnvironmentOptions } from "./environment-options.ts";
import { Failpoints } from "./failpoints.ts";
import { CallFaults } from "./mocks/call-faults.ts";
import { Dependencies } from "./mocks/dependencies.ts";
import { openProcessor, type Processor, spawnProcessor } from "./mocks/running-processor.ts";
import { type Network, NO_NETWORK, startNetwork, WITHOUT_TOXIPROXY } from "./network/network.ts";
import type { Reaper } from "./process/reaper.ts";
import type { RunningServer } from "./server.ts";
import { usedNames } from "./start/start-names.ts";
import { type StartedStore, storeNamed } from "./store.ts";

export interface Servers {
  readonly databases: readonly StartedDatabase[];
  readonly processor: Processor | null;
  readonly dependencies: Dependencies | null;
  /** Injects faults into calls to the payment processor mock and the other mocks. */
  readonly callFaults: CallFaults;
  readonly failpoints: Failpoints | null;
  readonly broker: Broker | null;
  readonly network: Network;
  /** The containers of `start.compose`. */
  readonly stack: Stack | null;
  /** Says which server has ended, or null while all run. */
  readonly ended: () => string | null;
}

/**
 * Starts the databases, mocks, broker, and Toxiproxy that the target file needs. A store that the compose stack
 * provides is not started again.
 */
export async function startServers(
  reaper: Reaper,
  file: TargetFile,
  stack: Stack | null,
  options: EnvironmentOptions,
): Promise<Servers> {
  const names = namesInStart(file);
  const ofStack = stack === null ? [] : stackDatabases(stack, file, options.stores);
  const missing = databasesOf(file, options.stores).filter((name) => !stack?.servers.has(name));
  const usesBroker =
    names.has("amqp") ||
    (stack !== null && (hasQueues(file) || (file.journeys !== undefined && stack.servers.has("amqp"))));
  const callFaults = new CallFaults();
  const [network, own, processor, rabbitmq] = await settleAll([
    options.usesLinks ? networkOf(reaper, file, options) : NO_NETWORK,
    startDatabases(missing, reaper, options, file),
    names.has("processor") ? startProcessor(reaper, file, callFaults, options) : null,
    usesBroker ? (stack?.servers.get("amqp") ?? startRabbitmq(reaper, options)) : null,
  ]);
  options.signal.throwIfAborted();
  const databases = options.stores.flatMap((store) => [...ofStack, ...own].filter((one) => one.store === store));
  const dependencies = hasDependencies(file) ? await Dependencies.open(reaper, file, callFaults, options) : null;
  const started = [
    network,
    ...databases.map(({ server }) => server),
    ...[processor, rabbitmq, stack, dependencies?.thread].flatMap((server) => server ?? []),
  ];
  return {
    databases,
    processor,
    callFaults,
    dependencies,
    failpoints: names.has("failpoints") ? await Failpoints.open() : null,
    broker: rabbitmq === null ? null : await Broker.open(rabbitmq.url, file.start?.replicas ?? 0),
    network,
    stack,
    ended: () => started.map((server) => server.ended()).find((end) => end !== null) ?? null,
  };
}

/**
 * The databases of a compose stack. Throws if the target file reads a store that the stack lacks, because an empty
 * replacement would show no effects.
 */
function stackDatabases(stack: Stack, file: TargetFile, stores: readonly StartedStore[]): readonly StartedDatabase[] {
  const watched = [file.tables?.on ?? []].flat().filter((name) => storeNamed(stores, name) !== undefined);
  const needed = [...databasesOf(file, stores), ...watched, ...(hasQueues(file) ? ["amqp"] : [])];
  const lacking = needed.find((name) => !stack.servers.has(name) && !namesInStart(file).has(name));
  if (lacking !== undefined) {
    const found = stack.plan.stores.map(({ name, service }) => `${name} (${service})`).join(", ") || "no store";
    const fix = "name its service in start.compose.stores";
    throw new Failure("usage", `the target file needs ${lacking}, and the compose file has ${found}: ${fix}`);
  }
  return stack.plan.stores.flatMap(({ name }) => {
    const [store, server] = [storeNamed(stores, name), stack.servers.get(name)];
    return store && server ? [{ name, store, server, url: server.url }] : [];
  });
}

async function networkOf(reaper: Reaper, { start }: TargetFile, options: EnvironmentOptions): Promise<Network> {
  return start?.toxiproxy === false ? { ...NO_NETWORK, state: WITHOUT_TOXIPROXY } : startNetwork(reaper, options);
}

function hasQueues({ deliveries = {} }: TargetFile): boolean {
  return Object.values(deliveries).some(({ queue }) => queue !== undefined);
}

function startProcessor(reaper: Reaper, file: TargetFile, faults: CallFaults, options: EnvironmentOptions) {
  const honoursKeys = file.processor?.honoursKeys ?? true;
  return options.isBench ? spawnProcessor(honoursKeys, reaper, options) : openProcessor(honoursKeys, faults);
}

function startRabbitmq(reaper: Reaper, options: EnvironmentOptions): Promise<RunningServer> {
  options.onStep("starting RabbitMQ");
  return (options.rabbitmq ?? new SharedRabbitmq()).start(reaper, options.logs, options.stage, options);
}

/** What each `${name}` of a server stands for. */
export function namesOf({ databases, processor, dependencies, failpoints, broker }: Servers): Record<string, string> {
  const others = Object.entries({ processor, failpoints, amqp: broker }).flatMap(([name, server]) =>
    server === null ? [] : [[name, server.url]],
  );
  const passwords = databases.flatMap(({ name, server }) =>
    server.password ? [[`${name}.password`, server.password]] : [],
  );
  const authority = databases.find(({ tls }) => tls)?.tls?.authorityFile;
  return {
    ...(authority && { [DATABASE_AUTHORITY]: authority }),
    ...Object.fromEntries(passwords),
    ...urlsOf(databases),
    ...Object.fromEntries(others),
    ...dependencies?.namesOf(null),
  };
}

/**
 * The names of the databases that a target file needs, including those that only its `effects`, `totals`, or `records`
 * query.
 */
export function databasesOf(file: TargetFile, stores: readonly StartedStore[]): readonly string[] {
  const queried = [file.effects, file.totals, file.records].flatMap((source) =>
    source === undefined
      ? []
      : "on" in source
        ? source.on
        : "command" in source
          ? [...withoutParts(namesIn(source.command))]
          : [],
  );
  return [...new Set([...namesInStart(file), ...queried])].filter((name) => storeNamed(stores, name) !== undefined);
}

export function hasDependencies({ dependencies = {} }: TargetFile): boolean {
  return Object.keys(dependencies).length > 0;
}

export function namesInStart({ start }: TargetFile): ReadonlySet<string> {
  return start === undefined ? new Set() : usedNames(start);
}
