/** Starts the processes beside the replicas. Each has addresses of its own, so every statement and call shows its process. */

import { join } from "node:path";
import type { Reaper } from "../process/reaper.ts";
import { SupervisedProcess } from "../process/supervised-process.ts";
import type { ReplicaOptions } from "../replicas/replica.ts";
import type { RoutedWorker, Worker, WorkerName } from "../replicas/worker.ts";
import type { Servers } from "../servers.ts";
import { withConfigFiles } from "../start/config-files.ts";
import { targetCommand } from "../start/target-command.ts";
import { proxiedRoute } from "../statements/store-proxies.ts";
import type { StartWatch } from "./start-watch.ts";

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

/** These processes have no ready path. A replica may need them to become ready. */
export async function startBeside(
  reaper: Reaper,
  options: ReplicaOptions,
  routed: readonly RoutedWorker[],
  watch: StartWatch,
): Promise<readonly Worker[]> {
  const workers: Worker[] = [];
  for (const worker of routed) {
    const names = await withConfigFiles(reaper, options.start, { ...options.names, ...worker.names });
    const log = join(options.logs, `${worker.name}.log`);
    const command = targetCommand(options, options.start.beside[worker.given] ?? "", names, log);
    const supervised = await SupervisedProcess.start(reaper, { ...command, sender: { worker: worker.name } });
    watch.follow(worker.given, supervised);
    workers.push({ ...worker, supervised });
  }
  return workers;
}
