import { namesIn, withoutParts } from "../core/placeholder.ts";
import { settleAll } from "../core/settle-all.ts";
import type { TargetFile } from "../model/target/target.ts";
import { Broker } from "./broker/broker.ts";
import { SharedRabbitmq } from "./broker/shared-rabbitmq.ts";
import { type StartedDatabase, startDatabases, urlsOf } from "./databases.ts";
import { Dependencies } from "./dependencies/dependencies.ts";
import type { EnvironmentOptions } from "./environment-options.ts";
import { Failpoints } from "./failpoints.ts";
import { type Network, NO_NETWORK, startNetwork } from "./network.ts";
import type { Reaper } from "./process/reaper.ts";
import { Processor } from "./processor/processor.ts";
import type { RunningServer } from "./server.ts";
import { usedNames } from "./start-names.ts";
import { type StartedStore, storeNamed } from "./store.ts";

export interface Servers {
  readonly databases: readonly StartedDatabase[];
  readonly processor: Processor | null;
  readonly dependencies: Dependencies | null;
  readonly failpoints: Failpoints | null;
  readonly broker: Broker | null;
  readonly network: Network;
  /** Says which server has ended, or null while all run. */
  readonly ended: () => string | null;
}

export async function startServers(reaper: Reaper, file: TargetFile, options: EnvironmentOptions): Promise<Servers> {
  const names = namesInStart(file);
  const [network, databases, processor, rabbitmq] = await settleAll([
    options.usesLinks ? startNetwork(reaper, options) : NO_NETWORK,
    startDatabases(databasesOf(file, options.stores), reaper, options),
    names.has("processor")
      ? Processor.start(reaper, options.logs, { ...options, honoursKeys: file.processor?.honoursKeys ?? true })
      : null,
    names.has("amqp") ? startRabbitmq(reaper, options) : null,
  ]);
  options.signal.throwIfAborted();
  const started = [
    network,
    ...databases.map(({ server }) => server),
    ...[processor, rabbitmq].flatMap((server) => server ?? []),
  ];
  return {
    databases,
    processor,
    dependencies: hasDependencies(file) ? await Dependencies.open(reaper, file, options) : null,
    failpoints: names.has("failpoints") ? await Failpoints.open() : null,
    broker: rabbitmq === null ? null : await Broker.open(rabbitmq.url, file.start?.replicas ?? 0),
    network,
    ended: () => started.map(({ ended }) => ended()).find((end) => end !== null) ?? null,
  };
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
  return {
    ...Object.fromEntries(passwords),
    ...urlsOf(databases),
    ...Object.fromEntries(others),
    ...dependencies?.namesOf(null),
  };
}

/** The names of the databases that a target file needs. The books may be in one that no command names. */
export function databasesOf(file: TargetFile, stores: readonly StartedStore[]): readonly string[] {
  const books = [file.effects, file.totals, file.records].flatMap((source) =>
    source === undefined
      ? []
      : "on" in source
        ? source.on
        : "command" in source
          ? [...withoutParts(namesIn(source.command))]
          : [],
  );
  return [...new Set([...namesInStart(file), ...books])].filter((name) => storeNamed(stores, name) !== undefined);
}

export function hasDependencies({ dependencies = {} }: TargetFile): boolean {
  return Object.keys(dependencies).length > 0;
}

export function namesInStart({ start }: TargetFile): ReadonlySet<string> {
  return start === undefined ? new Set() : usedNames(start);
}
