/** The replicas that a bench starts beside those under load: without the key layer, and with counted round trips. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { Backend } from "../backend.ts";
import type { Reaper } from "../process/reaper.ts";
import type { TargetStart } from "../start/target-command.ts";
import { type Database, isMain } from "../store.ts";
import type { Replica, ReplicaOptions } from "./replica.ts";
import { startReplicas } from "./replicas.ts";

/** One replica with the key layer and one without. Both reach the database through a counter, and run until `end`. */
export interface CountedReplicas {
  readonly url: URL;
  readonly baselineUrl: URL | null;
  readonly roundTrips: () => number;
  readonly end: () => Promise<void>;
}

/**
 * The second start of the target, without its key layer. `prepare` has run, and the processes beside the replicas run
 * already.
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
): Promise<readonly Replica[]> {
  const logs = join(shared.logs, folder);
  await mkdir(logs, { recursive: true });
  return startReplicas(reaper, { ...shared, logs, start });
}

/** Null for a server that Idemproof did not start: it may need an encrypted connection, which a counter cannot read. */
export async function startCounted(
  reaper: Reaper,
  start: TargetStart,
  shared: Omit<ReplicaOptions, "start">,
  databases: readonly Database[],
  backend: Backend | undefined,
): Promise<CountedReplicas | null> {
  const database = databases.filter(isMain).find(({ store }) => store.counter);
  if (database?.store.counter === undefined || backend?.kind === "url") return null;
  const counter = await database.store.counter(database.url, database.tls);
  const counted = { ...shared, namesOfReplica: () => ({ [database.name]: counter.url }) };
  const [keyed] = await startAgain(reaper, { ...start, replicas: 1 }, counted, "counted");
  const [plain] =
    start.baseline === undefined
      ? []
      : await startAgain(reaper, { ...baselineStart(start), replicas: 1 }, counted, "counted-baseline");
  if (keyed === undefined) throw new Error("one replica was started");
  let isOver = false;
  return {
    url: keyed.url,
    baselineUrl: plain?.url ?? null,
    roundTrips: () => counter.count,
    end: async () => {
      if (isOver) return;
      isOver = true;
      await Promise.all([keyed.kill(), plain?.kill()]);
      await counter[Symbol.asyncDispose]();
    },
  };
}
