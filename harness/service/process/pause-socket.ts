/**
 * Pauses the replicas while a client is connected to a Unix socket next to their scratch folder. Any Idemproof thread
 * or process can pause them this way, and they resume even if that process is killed.
 */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { basename, dirname } from "node:path";
import { SerialQueue } from "../../core/serial-queue.ts";
import { until } from "../until.ts";
import { isGroupStopped } from "./process-group.ts";
import type { KeptProcess } from "./reaper.ts";

export const SCRATCH_PREFIX = "idemproof-scratch-";
/** The limit of macOS for the path of a socket. */
const PATH_BYTES_MAX = 103;
/** How long to wait for all threads to stop. A thread in a disk operation stops only after it. */
const STOP_MS = 1_000;

/**
 * Opens the pause socket. `running` returns the processes that no fault has paused. Disposing the result removes the
 * socket.
 */
export async function servePauses(scratch: string, running: () => readonly KeptProcess[]): Promise<Disposable> {
  const pauses = new SerialQueue();
  const server = createServer((client) => {
    const closed = new Promise((resolve) => client.once("close", resolve));
    client.on("error", () => undefined).resume();
    // On an error, only disconnect the client. A signal fails only if the reaper has exited, which is reported
    // elsewhere.
    pauses.run(() => pauseFor(client, closed, running)).catch(() => void client.destroy());
  }).unref();
  const path = socketOf(scratch);
  if (Buffer.byteLength(path) <= PATH_BYTES_MAX) await once(server.listen(path), "listening");
  return { [Symbol.dispose]: () => void server.close() };
}

export function socketOf(scratch: string): string {
  return `${scratch}.pause`;
}

async function pauseFor(client: Socket, closed: Promise<unknown>, running: () => readonly KeptProcess[]) {
  const paused = running().filter(({ exit }) => exit === null);
  await Promise.all(paused.map((one) => one.signal("SIGSTOP")));
  await until(() => paused.every(({ pid }) => isGroupStopped(pid)), STOP_MS, 1);
  client.write("paused");
  await closed;
  // Resume only processes that `running` still lists, because a fault may have paused one meanwhile.
  await Promise.all(running().flatMap((one) => (paused.includes(one) ? one.signal("SIGCONT") : [])));
}

/**
 * Pauses the replicas whose scratch folder contains the file, until the result is disposed. Returns null if there are
 * none.
 */
export async function pauseUsersOf(path: string): Promise<Disposable | null> {
  const folder = dirname(path);
  if (folder === path) return null;
  if (!basename(folder).startsWith(SCRATCH_PREFIX) || !existsSync(socketOf(folder))) return pauseUsersOf(folder);
  const socket = connect(socketOf(folder));
  await new Promise((resolve, reject) => {
    socket.once("data", resolve).on("error", reject);
    socket.once("close", () => reject(new Error("the replicas could not be paused")));
  });
  return { [Symbol.dispose]: () => void socket.destroy() };
}
