/** Simulates a Redis failover: a lagging replica takes over the port of the primary. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import type { Cure } from "../../../model/run/controls.ts";
import type { KeptProcess } from "../../process/reaper.ts";
import type { RestartableServer } from "../../restartable.ts";
import { startOnFreePort } from "../../start/start-on-free-port.ts";
import { ask } from "./faults.ts";

export interface ReplicaOptions {
  /** The port of the primary, which clients know. */
  readonly port: number;
  readonly primary: Pick<RestartableServer, "replaceBy">;
  readonly start: (port: number, settings: readonly string[]) => Promise<KeptProcess>;
  readonly readyMs: number;
  readonly signal: AbortSignal;
}

const BETWEEN_TRIES_MS = 5;

/**
 * Starts an up-to-date replica and then stops the replication, as if the network were slow. The returned function
 * performs the failover.
 */
export async function fallBehind({ port, primary, start, readyMs, signal }: ReplicaOptions): Promise<Cure> {
  const settings = ["--repl-diskless-load", "swapdb", "--replicaof", `127.0.0.1 ${port}`];
  const replica = await startOnFreePort({
    name: "the replica of Redis",
    start: async (own) => ({ own, process: await start(own, settings) }),
    check: ({ own }) => checkFollowing(own),
    readyMs,
    signal,
  });
  await ask(urlAt(replica.own), ["REPLICAOF NO ONE"]);
  return () =>
    primary.replaceBy(async () => {
      await moveTo(port, replica.own, { readyMs, signal });
      return replica.process;
    });
}

async function checkFollowing(port: number): Promise<void> {
  const state = await ask(urlAt(port), ["INFO replication"]);
  if (!state.includes("master_link_status:up")) throw new Error("it does not follow its primary yet");
}

/**
 * Moves the replica to `port`. It retries, because the operating system may free a killed process's port with a delay.
 */
async function moveTo(
  port: number,
  from: number,
  { readyMs, signal }: Pick<ReplicaOptions, "readyMs" | "signal">,
): Promise<void> {
  const end = performance.now() + readyMs;
  while (!(await ask(urlAt(from), [`CONFIG SET port ${port}`])).startsWith("+OK")) {
    if (performance.now() > end)
      throw new Failure("not-ready", `the replica of Redis could not take over port ${port}`);
    await sleep(BETWEEN_TRIES_MS, undefined, { signal });
  }
}

function urlAt(port: number): string {
  return `redis://127.0.0.1:${port}`;
}
