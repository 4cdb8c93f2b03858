/** The machine on which figures were measured. */
import { cpus, release, totalmem, type } from "node:os";
import type { BenchReport } from "../bench/report/bench-report.ts";

export function machineFacts(): BenchReport["machine"] {
  return {
    processors: cpus().length,
    model: cpus()[0]?.model ?? "unknown",
    memoryBytes: totalmem(),
    system: `${type()} ${release()}`,
    node: process.version,
  };
}
