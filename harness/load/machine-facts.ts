/** The machine on which figures were measured. */

import { cpus, release, totalmem, type } from "node:os";
import type { Machine } from "./report/measurement.ts";

export function machineFacts(): Machine {
  return {
    processors: cpus().length,
    model: cpus()[0]?.model ?? "unknown",
    memoryBytes: totalmem(),
    system: `${type()} ${release()}`,
    node: process.version,
  };
}
