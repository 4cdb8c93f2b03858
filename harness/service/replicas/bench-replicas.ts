/**
 * Starts the extra replicas for a benchmark: a baseline without the idempotency layer, and replicas behind a store
 * proxy that counts statements.
 */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { Reaper } from "../process/reaper.ts";
import type { TargetStart } from "../start/target-command.ts";
import { proxiedRoute } from "../statements/store-proxies.ts";
import type { Database } from "../store.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import type { Replica, ReplicaOptions } from "./replica.ts";
import { startReplicas } from "./replicas.ts";

/**
 * The replicas whose statements are counted: one with the idempotency layer and one without. They get no load, because
 * their store proxy would slow it.
 */
export interface CountedReplicas extends AsyncDisposable {
  readonly url: URL;
  readonly baselineUrl: URL | null;
  readonly proxy: StoreProxy;
}

/**
 * Starts the baseline: the target without its idempotency layer. `prepare` has already run, and the workers are
 * running.
 */
export async function startBaseline(
  reaper: Reaper,
  start: TargetStart,
  shared: Omit<ReplicaOptions, "start">,
): Promise<readonly Replica[]> {
  if (start.baseline === undefined) return [];
  return startAgain(reaper, baselineStart(start), shared, "baseline");
}

function baselineStart({ baseline, ...start }: TargetStart): TargetStart {
  const { command = start.command, env = {} } = baseline ?? {};
  return { ...start, command, env: { ...start.env, ...env } };
}

async function startAgain(
  reaper: Reaper,
  start: TargetStart,
  shared: Omit<ReplicaOptions, "start">,
  folder: string,
): Promise<readonly [Replica, ...Replica[]]> {
  const logs = join(shared.logs, folder);
  await mkdir(logs, { recursive: true });
  return startReplicas(reaper, { ...shared, logs, start });
}

/** Starts the replicas whose statements are counted. Returns the reason as text if that is not possible. */
export async function startCounted(
  reaper: Reaper,
  start: TargetStart,
  shared: Omit<ReplicaOptions, "start">,
  databases: readonly Database[],
): Promise<CountedReplicas | string> {
  const { proxy, names } = await proxiedRoute(start.storeProxy === false ? [] : databases, {});
  if (proxy === null) return "Idemproof sees no statement of this service";
  const proxied = {
    ...shared,
    namesOfReplica: (replica: number) => ({ ...shared.namesOfReplica?.(replica), ...names }),
  };
  const started: Replica[] = [];
  const startOne = async (one: TargetStart, folder: string): Promise<URL> => {
    const [replica] = await startAgain(reaper, { ...one, replicas: 1 }, proxied, folder);
    started.push(replica);
    return replica.url;
  };
  const end = async (): Promise<void> => {
    await Promise.all(started.map((replica) => replica.kill()));
    await proxy[Symbol.asyncDispose]();
  };
  try {
    const url = await startOne(start, "counted");
    const baselineUrl = start.baseline === undefined ? null : await startOne(baselineStart(start), "counted-baseline");
    let ending: Promise<void> | undefined;
    return { url, baselineUrl, proxy, [Symbol.asyncDispose]: () => (ending ??= end()) };
  } catch (error) {
    await end();
    if (!(error instanceof Failure) || shared.signal.aborted) throw error;
    return "the statements are read at one more replica, and that did not start. Its log is in logs/counted";
  }
}
