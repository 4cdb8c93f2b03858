/** How much of the machine other processes have used during a load. */
import { cpus } from "node:os";
import { cpuMsOfTree } from "../service/process/process-group.ts";

/** Returns a function that gives the CPU share of other processes since this call, from 0 to 1. */
export function watchOtherWork(): () => number {
  const from = cpuTimes();
  return () => {
    const { allMs, othersMs } = cpuTimes();
    return Math.min(1, Math.max(0, (othersMs - from.othersMs) / Math.max(1, allMs - from.allMs)));
  };
}

function cpuTimes() {
  const times = cpus().map((one) => one.times);
  const busyMs = times.reduce((sum, { user, nice, sys }) => sum + user + nice + sys, 0);
  const { user, system } = process.cpuUsage();
  const ownMs = cpuMsOfTree(process.pid) ?? (user + system) / 1000;
  return { allMs: times.reduce((sum, { idle }) => sum + idle, busyMs), othersMs: busyMs - ownMs };
}
