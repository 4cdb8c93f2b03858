/** How much of the machine other processes have used during a load. */
import { cpus } from "node:os";
import { cpuMsOfTree } from "../../environment/process/process-group.ts";

/**
 * The CPU share from which the machine counts as busy. A service that the bench did not start counts as another
 * process, but stays below this at a fifth of its capacity.
 */
const BUSY_SHARE = 1 / 3;

/** Returns a function that gives the CPU share of other processes since this call, from 0 to 1. */
export function watchOtherWork(): () => number {
  const from = cpuTimes();
  return () => {
    const { allMs, othersMs } = cpuTimes();
    return Math.min(1, Math.max(0, (othersMs - from.othersMs) / Math.max(1, allMs - from.allMs)));
  };
}

export function busyCaveats(share: number): readonly string[] {
  if (share < BUSY_SHARE) return [];
  return [
    `The machine was busy (other processes used ${Math.round(share * 100)} % of its CPU): measure on an idle one.`,
  ];
}

function cpuTimes() {
  const times = cpus().map((one) => one.times);
  const busyMs = times.reduce((sum, { user, nice, sys }) => sum + user + nice + sys, 0);
  const { user, system } = process.cpuUsage();
  const ownMs = cpuMsOfTree(process.pid) ?? (user + system) / 1000;
  return { allMs: times.reduce((sum, { idle }) => sum + idle, busyMs), othersMs: busyMs - ownMs };
}
