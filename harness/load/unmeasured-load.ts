/**
 * The initial report of a load, before any traffic. It is also the final report if the load is interrupted that early.
 */

import type { Target } from "../model/target/target.ts";
import type { MeasuredLoad } from "./conclusion.ts";
import { Tally } from "./figures/tally.ts";
import { machineFacts } from "./machine-facts.ts";
import type { LoadOptions } from "./ready-target.ts";
import { LOAD_FORMAT } from "./report/load-report.ts";

export function unmeasuredLoad(target: Target, names: readonly string[], options: LoadOptions): MeasuredLoad {
  const { shape, pace, timeoutMs, mix, lateMicrosMax, seed } = options.plan;
  const connections = shape.mode === "connections" ? shape.connections : null;
  return {
    format: LOAD_FORMAT,
    notes: [],
    target: target.file.name,
    operation: names.join(", "),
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
