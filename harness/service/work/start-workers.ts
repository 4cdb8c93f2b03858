/**
 * Starts the workers. Each gets its own store and mock addresses, so that the sender of every statement and call is
 * known.
 */

import { join } from "node:path";
import type { Reaper } from "../process/reaper.ts";
import { SupervisedProcess } from "../process/supervised-process.ts";
import type { ReplicaOptions } from "../replicas/replica.ts";
import type { RoutedWorker, Worker, WorkerName } from "../replicas/worker.ts";
import type { Servers } from "../servers.ts";
import { sparePorts, withConfigFiles } from "../start/config-files.ts";
import { type TargetStart, targetCommand } from "../start/target-command.ts";
import { proxiedRoute } from "../statements/store-proxies.ts";
import type { StartWatch } from "./start-watch.ts";

/**
 * Matches a variable with the service's URL, such as `API_URL: http://127.0.0.1:${port}`. A worker calls that address
 * and does not listen there.
 */
const SERVICE_URL = {
  name: /^(?!.*(LISTEN|BIND)).*(UR[LI]|ENDPOINT|BASE)$/i,
  port: /(?<=^(?:http|ws)s?:\/\/[^/]+:)\$\{port\}/,
};

export function routedWorkers(
  workers: readonly WorkerName[],
  { databases, dependencies, broker }: Servers,
  usesStoreProxy: boolean,
): Promise<readonly RoutedWorker[]> {
  return Promise.all(
    workers.map(async (worker) => {
      const { proxy, names } = await proxiedRoute(usesStoreProxy ? databases : [], {});
      return {
        ...worker,
        proxy,
        names: {
          ...names,
          ...(broker && { amqp: await broker.openForWorker() }),
          ...(await dependencies?.openFor(worker.name)),
        },
      };
    }),
  );
}

/**
 * Starts the workers in `start.beside`. Each gets its own ports and has no readiness check. They start first, because a
 * replica may need them.
 */
export async function startBeside(
  reaper: Reaper,
  options: ReplicaOptions,
  routed: readonly RoutedWorker[],
  watch: StartWatch,
): Promise<readonly Worker[]> {
  const start = withServiceUrls(options);
  const workers: Worker[] = [];
  for (const worker of routed) {
    const given = { ...options.names, ...worker.names, ...(await sparePorts(start)) };
    const names = await withConfigFiles(reaper, start, given);
    const log = join(options.logs, `${worker.name}.log`);
    const command = targetCommand({ ...options, start }, start.beside[worker.given] ?? "", names, log);
    const supervised = await SupervisedProcess.start(reaper, { ...command, sender: { worker: worker.name } });
    watch.follow(worker.given, supervised);
    workers.push({ ...worker, supervised });
  }
  return workers;
}

/** Points variables such as `API_URL` at the first replica's port, so that workers can call the service. */
function withServiceUrls({ start, firstPort }: ReplicaOptions): TargetStart {
  if (firstPort === undefined) return start;
  const env = Object.entries(start.env).map(([name, text]) => [
    name,
    SERVICE_URL.name.test(name) ? text.replace(SERVICE_URL.port, String(firstPort)) : text,
  ]);
  return { ...start, env: Object.fromEntries(env) };
}
