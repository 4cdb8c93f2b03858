/** Starts the processes of the target: its preparation, its replicas, and the processes that run beside them. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../core/fail.ts";
import { settleAll } from "../core/settle-all.ts";
import { redacted } from "../model/target/secrets.ts";
import { unlessAborted } from "./abort.ts";
import { exitInWords } from "./exit-in-words.ts";
import { type Keeper, lastLines } from "./process/keeper.ts";
import { keepRunning } from "./process/supervised-process.ts";
import { type Replica, type ReplicaOptions, startReplica } from "./replica.ts";
import { targetCommand } from "./target-command.ts";

export async function startReplicas(keeper: Keeper, options: ReplicaOptions): Promise<readonly Replica[]> {
  const { start, signal } = options;
  await checkDirectory(options.directory);
  if (start.prepare !== undefined) await prepare(keeper, options, start.prepare);
  const failed = new AbortController();
  const shared = { ...options, signal: AbortSignal.any([signal, failed.signal]) };
  /** The first failure ends the wait for the others. */
  const orFail = <Value>(starting: Promise<Value>): Promise<Value> =>
    starting.catch((error: unknown) => {
      failed.abort(error);
      throw error;
    });
  const replicas = Array.from({ length: start.replicas }, (_, number) => orFail(startReplica(keeper, shared, number)));
  const [started] = await settleAll([settleAll(replicas), orFail(startBeside(keeper, shared))]);
  return started;
}

/** These processes have no port and no ready path. The books show what they do. */
async function startBeside(keeper: Keeper, options: ReplicaOptions): Promise<void> {
  for (const [name, command] of Object.entries(options.start.beside)) {
    await keepRunning(keeper, targetCommand(options, command, options.names, join(options.logs, `${name}.log`)));
  }
}

async function checkDirectory(directory: string): Promise<void> {
  const isFolder = await stat(directory).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (!isFolder) throw new Failure("usage", `start.directory: found no folder ${directory}`);
}

async function prepare(keeper: Keeper, options: ReplicaOptions, command: string): Promise<void> {
  const { start, secrets, signal } = options;
  const log = join(options.logs, "prepare.log");
  const process = await keeper.start(targetCommand(options, command, options.names, log));
  const timer = new AbortController();
  const late = sleep(start.prepareMs, null, { signal: timer.signal }).catch(() => null);
  const exit = await unlessAborted(signal, Promise.race([process.exited, late])).finally(() => timer.abort());
  if (exit?.code === 0) return;
  const how = exit === null ? `was not done within ${start.prepareMs} ms` : `ended with ${exitInWords(exit)}`;
  throw new Failure(
    "not-ready",
    `start.prepare (${redacted(command, secrets)}) ${how}; its last lines:\n${await lastLines(log)}`,
  );
}
