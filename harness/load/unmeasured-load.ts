/** The report of a load that was interrupted before its traffic began. */
import { machineFacts } from "../bench/machine-facts.ts";
import type { MeasuredLoad } from "./conclusion.ts";
import { Tally } from "./figures/tally.ts";
import type { LoadOptions } from "./ready-target.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";

export function interruptedBeforeTraffic({ target, operations }: OperationMix, options: LoadOptions): MeasuredLoad {
  const { shape, pace, timeoutMs, mix, lateMicrosMax, seed } = options.plan;
  const connections = shape.mode === "connections" ? shape.connections : null;
  return {
    format: 1,
    notes: [],
    target: target.file.name,
    operation: operations.map(({ name }) => name).join(", "),
    contract: target.contract.id,
    version: options.version,
    command: options.command,
    seed,
    startedAt: new Date().toISOString(),
    ending: "interrupted",
    endingMessage: null,
    ...(options.shard && { shard: options.shard }),
    machine: machineFacts(),
    load: { mode: shape.mode, connections, pace, timeoutMs, mix, lateMicrosMax },
    total: new Tally().figures(0, 0),
    steps: [],
    timeline: [],
    disruptions: [],
    stillDown: null,
    generatorFailure: null,
    judged: { operations: 0, duplicated: 0, hasGroundTruth: false, gaps: [] },
    violations: [],
  };
}
