/** Decides how many processes share the routes of a journey. */

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { orElse } from "../../../core/or-else.ts";
import { COPY_BYTES, freeBytes } from "../../../service/machine/free-memory.ts";

/** A worker keeps about two cores busy: one with its own thread, and one with its services and stores. */
const CORES_OF_WORKER = 2;
/** Each worker starts the service and records the test. With fewer routes, that costs more time than it saves. */
const ROUTES_MIN = 3;
const USUAL_MAX = 8;
/** With `--budget`, the time left must be this many times the start and the recording, which a worker repeats. */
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
  // The environment of the main process already has its memory.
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
