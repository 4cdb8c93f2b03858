/** Decides how many processes share the routes of a journey. */

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { orElse } from "../../../core/or-else.ts";
import { COPY_BYTES, freeBytes } from "../../../service/machine/free-memory.ts";

/** A worker keeps about two cores busy: one with its own thread, and one with its services and stores. */
const CORES_OF_WORKER = 2;
/** The fewest routes per worker. With fewer, starting its service and recording the test cost more than it saves. */
const ROUTES_MIN = 3;
const USUAL_MAX = 8;
/** Each worker repeats the start and the recording. So use workers only if `leftMs` is this many times `readyMs`. */
const LEFT_TIMES_MIN = 3;

export interface Room {
  readonly cores: number;
  readonly freeBytes: number;
  /** The time that the start and the recording have taken, and the time until `--budget` ends the run. */
  readonly readyMs: number;
  readonly leftMs: number;
}

/** The default of `--workers`. */
export function usualWorkers(routes: number, { cores, freeBytes, readyMs, leftMs }: Room): number {
  if (leftMs < LEFT_TIMES_MIN * readyMs) return 1;
  // Add 1 for the main process, whose environment is already running and needs no further memory.
  const most = Math.min(USUAL_MAX, cores / CORES_OF_WORKER, 1 + freeBytes / COPY_BYTES, routes / ROUTES_MIN);
  return Math.max(1, Math.floor(most));
}

export function machineRoom(): Pick<Room, "cores" | "freeBytes"> {
  // Node.js 20 counts the cores of the host, even if a container may use only some of their time.
  const [quota, period] = orElse(() => readFileSync("/sys/fs/cgroup/cpu.max", "utf8"), "max").split(" ");
  return {
    cores: Math.min(availableParallelism(), Number(quota) / Number(period) || Infinity),
    freeBytes: freeBytes(),
  };
}
