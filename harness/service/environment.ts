/**
 * A test environment: starts the service, stores, and mocks of a target file, and stops them when disposed. A run has
 * one environment without faults, and up to four with faults.
 */

import { mkdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { mapValues } from "../core/map-values.ts";
import { filledIn } from "../core/placeholder.ts";
import { settleAll } from "../core/settle-all.ts";
import type { SqliteControls } from "../model/run/controls.ts";
import { passwordIn } from "../model/target/secrets.ts";
import type { Target } from "../model/target/target.ts";
import { Commands } from "./commands.ts";
import { withIsolationHint } from "./compose/isolation-hint.ts";
import { unknownStoresIn } from "./compose/unknown-stores.ts";
import { controlsOver } from "./controls.ts";
import { urlsOf } from "./databases/databases.ts";
import { LockWaits } from "./databases/lock-waits.ts";
import { otherServersOf } from "./databases/other-servers.ts";
import { sqliteFileOf } from "./databases/sqlite-file.ts";
import { withDocuments } from "./dependency-documents.ts";
import type { EnvironmentOptions } from "./environment-options.ts";
import { LineHook } from "./hooks/line-hook.ts";
import { UnmockedCalls } from "./hooks/unmocked-calls.ts";
import { checkEnvironment } from "./machine/platform.ts";
import { ownAddressesIn } from "./migration/stored-address.ts";
import { freePort } from "./network/port.ts";
import { ResetLink } from "./network/reset-link.ts";
import { replicaRoutes, withLinks } from "./network/routes.ts";
import { endInWords } from "./process/exit-in-words.ts";
import { SCRATCH_PREFIX, servePauses, socketOf } from "./process/pause-socket.ts";
import { cpuMsOfGroup } from "./process/process-group.ts";
import { Reaper } from "./process/reaper.ts";
import { Supervision } from "./process/supervision.ts";
import { startBaseline, startCounted } from "./replicas/bench-replicas.ts";
import type { Replica } from "./replicas/replica.ts";
import { startReplicas } from "./replicas/replicas.ts";
import { skewedClock } from "./replicas/skewed-clock.ts";
import { besideNamesOf } from "./replicas/worker.ts";
import { alreadyRunning, type RunningTarget } from "./running-target.ts";
import { sandboxNotes, unseenEffects, withBlocks } from "./sandbox/blocks.ts";
import { Sandbox } from "./sandbox/sandbox.ts";
import { databasesOf, namesOf, type Servers, startServers } from "./servers.ts";
import { checkLiveKeys } from "./start/live-keys.ts";
import { Preparation } from "./start/preparation.ts";
import { namedPorts, usedNames, withForwardPorts, withUrlParts } from "./start/start-names.ts";
import { runStep } from "./start/start-step.ts";
import type { Names, TargetStart } from "./start/target-command.ts";
import { StatementFailpoints } from "./statements/statement-failpoints.ts";
import { proxiedRoutes } from "./statements/store-proxies.ts";
import type { Restart } from "./stores/changes/emptied-tables.ts";
import { StartWatch } from "./work/start-watch.ts";
import { routedWorkers, startBeside } from "./work/start-workers.ts";
import { Workers } from "./work/workers.ts";

export interface OpenOptions extends EnvironmentOptions {
  /** The setup work, such as installing and migrating, that all environments of a run share. */
  readonly preparation?: Preparation;
  /** The target's processes start only after this function has resolved. */
  readonly beforeReplicas?: () => Promise<unknown>;
  /** No fault needs the links from the replicas, which would add two hops to each statement and to its response. */
  readonly linksOnlyClients?: boolean;
  readonly onFirstReplica?: () => void;
  readonly sqliteControlsBelow?: (folders: readonly string[]) => Promise<SqliteControls | undefined>;
  readonly sqliteControls?: (path: string, isGuess: boolean) => Promise<SqliteControls | undefined>;
}

export class Environment implements AsyncDisposable {
  readonly #reaper: Reaper | null;
  readonly target: RunningTarget;
  readonly #links: AsyncDisposable | null;

  private constructor(reaper: Reaper | null, target: RunningTarget, links: AsyncDisposable | null) {
    this.#reaper = reaper;
    this.target = target;
    this.#links = links;
  }

  static async open(target: Target, options: OpenOptions): Promise<Environment> {
    const { file } = target;
    if (file.start === undefined && databasesOf(file, options.stores).length === 0 && !options.usesLinks) {
      return new Environment(null, alreadyRunning(file), null);
    }
    checkEnvironment();
    const logs = options.stage === "calm" ? options.logs : join(options.logs, options.stage);
    await mkdir(logs, { recursive: true });
    const reaper = new Reaper();
    try {
      const { running, links } = await startAll(reaper, target, { ...options, logs });
      return new Environment(reaper, running, links);
    } catch (error) {
      await reaper[Symbol.asyncDispose]();
      throw await withBlocks(file.start?.compose?.outbound === false ? withIsolationHint(error) : error, target);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.target.lineHook?.[Symbol.dispose]();
    await this.target.failpoints?.[Symbol.asyncDispose]();
    await this.target.broker?.[Symbol.asyncDispose]();
    await this.#reaper?.[Symbol.asyncDispose]();
    this.target.pauses?.[Symbol.dispose]();
    this.target.dependencies?.[Symbol.dispose]();
    this.target.processor?.[Symbol.dispose]();
    await Promise.all(this.target.storeProxies.map((proxy) => proxy[Symbol.asyncDispose]()));
    await this.target.workers?.[Symbol.asyncDispose]();
    await this.#links?.[Symbol.asyncDispose]();
  }
}

interface Started {
  readonly running: RunningTarget;
  readonly links: AsyncDisposable | null;
}

async function startAll(reaper: Reaper, target: Target, options: OpenOptions): Promise<Started> {
  const { file } = target;
  const { preparation = new Preparation() } = options;
  const stack = await preparation.openStack(reaper, target, options);
  await checkLiveKeys(target, stack?.plan.project);
  const ports = file.start === undefined ? {} : await namedPorts(file.start, "sharedPort");
  const served = await withDocuments(withForwardPorts(file, ports), target.directory);
  const starting = startServers(reaper, served, stack, options);
  const install = async (): Promise<void> => {
    // Wait for the servers first, so that their failure is not delayed by a download.
    if (file.start?.install !== undefined) await starting;
    await preparation.install(target, options);
  };
  const [servers, sandbox] = await settleAll([starting, Sandbox.open(reaper, target, options, install)]);
  // Without a sandbox, the installation has not run yet.
  await install();
  options.signal.throwIfAborted();
  const given = {
    ...alreadyRunning(file),
    databases: urlsOf(servers.databases),
    names: withUrlParts(namesOf(servers)),
    databaseBackend: options.database,
    ownServers: servers.databases.flatMap(({ name, server }) => (server.isShared ? [] : name)),
    ...(stack && { unknownStores: unknownStoresIn(stack.plan), containerFiles: stack.files() }),
    ...(stack && { images: mapValues(stack.plan.images, ({ digest }) => digest) }),
    lockWaits: (signal: AbortSignal) => LockWaits.open(servers.databases, signal),
    environmentEnded: servers.ended,
    ...(sandbox && {
      sandboxNotes: () => [...sandbox.notes, ...sandboxNotes(target)],
      unseenEffects: () => unseenEffects(target),
    }),
  };
  const running =
    file.start === undefined
      ? given
      : await startTarget(reaper, target, file.start, given, servers, { ...options, preparation, ports, sandbox });
  const [linked, { links }, [first]] = [await withLinks(running, servers), servers.network, running.urls];
  if (links !== null || !file.journeys || !options.usesLinks || first?.protocol !== "http:")
    return { running: linked, links };
  const link = new ResetLink(first);
  return { running: await link.addTo(linked), links: link };
}

async function startTarget(
  reaper: Reaper,
  { file, directory }: Target,
  start: TargetStart,
  given: RunningTarget,
  servers: Servers,
  options: OpenOptions & { readonly preparation: Preparation; readonly ports: Names; readonly sandbox: Sandbox | null },
): Promise<RunningTarget> {
  const { stack } = servers;
  const names = {
    ...namesOf(servers),
    ...options.ports,
    // Journeys always need a scratch folder, because restoring an SQLite file pauses the replicas through it.
    ...((usedNames(start).has("scratch") || file.journeys) && { scratch: await reaper.makeDirectory(SCRATCH_PREFIX) }),
  };
  const linked = options.linksOnlyClients ? [] : await replicaRoutes(servers, start.replicas);
  const { storeProxies, routes } =
    options.usesStoreProxy && start.storeProxy !== false
      ? await proxiedRoutes(linked, servers.databases, start.replicas)
      : { storeProxies: [], routes: linked };
  if (servers.dependencies !== null) servers.dependencies.storeProxies = storeProxies;
  const shared = {
    directory: options.sandbox?.directory ?? resolve(directory, start.directory ?? "."),
    logs: options.logs,
    secrets: [...options.secrets, ...Object.values(names).flatMap(passwordIn)].filter((text) => text !== ""),
    sandbox: options.sandbox,
    databases: servers.databases,
    hasHttp2: file.http2 !== undefined,
    names,
    namesOfReplica: (replica: number) => ({
      ...routes[replica],
      ...servers.dependencies?.namesOf(replica),
      ...(servers.broker && { amqp: servers.broker.urlOf(replica) }),
    }),
    isConsuming: (replica: number) => servers.broker?.isConsuming(replica) ?? false,
    signal: options.signal,
    onStep: options.onStep,
    takesAnyResponse: options.takesAnyResponse ?? false,
    endsAtOtherPort: options.endsAtOtherPort ?? false,
    ...(stack && { containers: stack }),
  };
  const services = await routedWorkers(stack?.workerNames ?? [], servers, storeProxies.length > 0);
  await stack?.startBeforeReplicas(names, new Map(services.map((one) => [one.name, one.names])));
  const beforeData = async (urls: readonly URL[] = []) =>
    options.beforeData?.({ ...given, names, urls, directory: shared.directory });
  const migrating = {
    ...shared,
    start,
    file,
    triedVariables: options.triedVariables,
    isFirstLook: options.isFirstLook,
  };
  const prepare = (route: Names = {}) =>
    options.preparation.apply(reaper, { ...migrating, names: { ...names, ...route } }, beforeData);
  // Give `start.prepare` the address of the database proxy. An installer may save that address in the service's
  // configuration, and the service's SQL must pass through the proxy so that we can see it.
  const proxy = file.journeys && stack === null ? storeProxies[0] : undefined;
  await (proxy ? proxy.withoutReading(() => prepare(routes[0])) : prepare());
  await options.beforeReplicas?.();
  const { afterStart, isRestored } = await options.preparation.ofStart.apply(reaper, migrating);
  options.signal.throwIfAborted();
  const startedAt = performance.now();
  options.onStep(`starting the replicas of ${file.name}`);
  const routed = await routedWorkers(besideNamesOf(file), servers, storeProxies.length > 0);
  const watch = new StartWatch(options.signal, shared.endsAtOtherPort);
  const project = options.sandbox?.serviceCopy?.root ?? shared.directory;
  const findsLines = stack === null && start.lines !== false;
  const lineHook = findsLines && options.hasLineHook ? await LineHook.add(reaper, project, "senders") : undefined;
  if (options.newCalls) lineHook?.watchCalls(options.newCalls);
  if (options.hasCoverage) lineHook?.addCoverage();
  const firstPort = await freePort();
  const starting = {
    ...shared,
    start,
    firstPort,
    signal: watch.signal,
    ...(lineHook && { withRetry: lineHook.orWithout }),
  };
  const beside = await startBeside(reaper, starting, routed, watch);
  const isPrepared = (start.migrate ?? start.prepare) !== undefined || isRestored;
  const onFirstReplica = async (replica: Replica): Promise<void> => {
    await afterStart?.({ replica, workers: beside, hasCalled: Boolean(servers.dependencies?.log.calls.length) });
    options.onFirstReplica?.();
  };
  const replicas = await startReplicas(reaper, starting, { hasSchema: isPrepared && stack === null, onFirstReplica });
  await stack?.startAfterReplicas();
  const workers = new Workers(storeProxies, [...beside, ...(stack?.workersAmong(services) ?? [])]);
  await beforeData(replicas.map(({ url }) => url));
  if (options.sandbox) options.sandbox.isServing = true;
  watch.reach("seed");
  await runStep(reaper, { ...starting, names: replicas[0].names }, "seed", start.seed);
  watch.reach("over");
  for (const proxy of storeProxies) proxy.learnBackground();
  const paused = new Set<number>();
  const baseline = options.startsBaseline ? await startBaseline(reaper, start, shared) : [];
  const skewed = stack === null ? skewedClock() : await stack.skewedClock();
  const restarts: Restart[] = [];
  const controls = controlsOver(replicas, servers, start.redeploy?.env ?? null, paused, skewed, restarts);
  const namesOfReplicas = replicas.map((replica) => replica.names);
  const groups = () => [...replicas, ...beside.map(({ supervised }) => supervised)].map(({ process }) => process.pid);
  // A mock counts the calls that it forwards.
  const forwards = (servers.dependencies?.mocks ?? []).map((mock) => ({ url: mock.file.forward ?? "" }));
  const known = [...namesOfReplicas, ...routed.map((one) => one.names), ...forwards];
  const commands = new Commands(reaper, { ...shared, start }, namesOfReplicas);
  const running = () =>
    [...replicas.filter((_, number) => !paused.has(number)), ...baseline]
      .map((one) => one.process)
      .concat(beside.map(({ supervised }) => supervised.process).filter(({ exit }) => exit === null))
      .concat(commands.processes);
  const scratch = stack === null ? names.scratch : undefined;
  if (scratch !== undefined) await reaper.removeAtEnd(socketOf(scratch));
  const sqliteFile = controls.database === undefined ? sqliteFileOf(file) : undefined;
  // A journey's target file need not name its SQLite database, so these folders are searched for it.
  const ownFolders =
    file.journeys && !controls.database
      ? [scratch ?? [], options.sandbox?.serviceCopy ? shared.directory : []].flat()
      : [];
  const sqlite = await (sqliteFile
    ? options.sqliteControls?.(filledIn(sqliteFile.path, names), sqliteFile.isGuess)
    : options.sqliteControlsBelow?.(ownFolders));
  const statements = storeProxies.length === 0 ? null : new StatementFailpoints(storeProxies, paused);
  return {
    ...given,
    ...(stack === null && {
      folder: {
        path: shared.directory,
        copy: options.sandbox?.serviceCopy,
        logs: options.stage === "calm" ? options.logs : dirname(options.logs),
        readyMs: Date.now(),
        startMs: performance.now() - startedAt,
        addresses: ownAddressesIn([
          ...namesOfReplicas,
          ...routed.map((one) => one.names),
          { ...given.databases, copy: options.sandbox?.copy?.base ?? "" },
        ]),
      },
      otherServers: await otherServersOf(start, replicas[0].process.pid),
    }),
    ...(lineHook ? { lineHook } : findsLines && { hookLines: () => LineHook.add(reaper, project, "all") }),
    names: withUrlParts(names),
    urls: replicas.map(({ url }) => url),
    http2Urls: replicas.flatMap(({ http2Url }) => (http2Url === null ? [] : [http2Url])),
    storeProxies,
    processor: servers.processor,
    ...(servers.dependencies && { dependencies: servers.dependencies }),
    failpoints: servers.failpoints,
    broker: servers.broker,
    statements,
    workers,
    commands,
    restarts,
    controls: {
      ...controls,
      workers,
      killCommand: (replica) => commands.kill(replica),
      ...(sqlite && { sqlite }),
      ...(statements && { atStatement: statements.atStatement }),
    },
    ...(scratch !== undefined && { pauses: await servePauses(scratch, running) }),
    supervision: new Supervision({ replicas, workers: beside, reaper }, options.signal),
    baselineUrls: baseline.map(({ url }) => url),
    ...(stack === null && { startCounted: () => startCounted(reaper, start, shared, servers.databases) }),
    useReadyOf: (found) => {
      for (const replica of replicas) replica.useReadyOf(found);
    },
    cpuMs: (replica = 0) => (stack === null ? cpuMsOfGroup((replicas[replica] ?? replicas[0]).process.pid) : null),
    ...(stack === null && { groups, unmockedCalls: new UnmockedCalls(lineHook?.portsFile, known, groups) }),
    ended: () => endedReplica(replicas) ?? endedReplica(baseline),
  };
}

function endedReplica(replicas: readonly Replica[]): string | null {
  for (const [number, { process, isKilled, isComingBack }] of replicas.entries()) {
    const end = isKilled || isComingBack ? null : endInWords(`replica ${number}`, process);
    if (end !== null) return end;
  }
  return null;
}
