/** Every fault, by its name in a plan. */

import type { Cure } from "../../model/run/controls.ts";
import type { FaultStep, StepOf } from "../../model/run/fault.ts";
import type { Fault, Injected, Surroundings } from "../../model/run/injection.ts";
import { bandwidth } from "./bandwidth.ts";
import { blackHoleAnswer } from "./black-hole-answer.ts";
import { blackHoleRequest } from "./black-hole-request.ts";
import { connectionsExhausted } from "./connections-exhausted.ts";
import { databaseCrash } from "./database-crash.ts";
import { deadlock } from "./deadlock.ts";
import { delay } from "./delay.ts";
import { hang } from "./hang.ts";
import { failingStep, slowStep } from "./held-step.ts";
import { killCommand } from "./kill-command.ts";
import { killReplica } from "./kill-replica.ts";
import { killWorker } from "./kill-worker.ts";
import { latency } from "./latency.ts";
import { linkDown } from "./link-down.ts";
import { atNamedDatabase } from "./one-database.ts";
import { pauseReplica } from "./pause-replica.ts";
import { pauseWorker } from "./pause-worker.ts";
import { processor } from "./processor.ts";
import { redeploy } from "./redeploy.ts";
import { replyLost } from "./reply-lost.ts";
import { resetAfterExecution } from "./reset-after-execution.ts";
import { resetBeforeArrival } from "./reset-before-arrival.ts";
import { serializationFailure } from "./serialization-failure.ts";
import { sessionsEnded } from "./sessions-ended.ts";
import { skewedClock } from "./skewed-clock.ts";
import { slicer } from "./slicer.ts";
import { slowClose } from "./slow-close.ts";
import { statementTimeout } from "./statement-timeout.ts";
import { stopReplica } from "./stop-replica.ts";
import { storeEvicts } from "./store-evicts.ts";
import { storeFailsOver } from "./store-fails-over.ts";
import { storeRestarts } from "./store-restarts.ts";
import { throwError } from "./throw.ts";
import { truncatedAnswer } from "./truncated-answer.ts";
import { undisturbed } from "./undisturbed.ts";
import { writeRefused } from "./write-refused.ts";

const faults: { readonly [Name in FaultStep["fault"]]: Fault<StepOf<Name>> } = {
  "pause-replica": pauseReplica,
  "kill-replica": killReplica,
  "kill-command": killCommand,
  "stop-replica": stopReplica,
  redeploy,
  "skewed-clock": skewedClock,
  delay,
  throw: throwError,
  hang,
  "slow-commit": slowStep("slow-commit"),
  "commit-refused": failingStep("commit-refused"),
  "slow-worker": slowStep("slow-worker"),
  "worker-error": failingStep("worker-error"),
  "kill-worker": killWorker,
  "pause-worker": pauseWorker,
  processor,
  "sessions-ended": sessionsEnded,
  "database-crash": atNamedDatabase(databaseCrash),
  "serialization-failure": serializationFailure,
  deadlock,
  "statement-timeout": statementTimeout,
  "reply-lost": replyLost,
  "store-evicts": atNamedDatabase(storeEvicts),
  "store-restarts": atNamedDatabase(storeRestarts),
  "store-fails-over": atNamedDatabase(storeFailsOver),
  "write-refused": writeRefused,
  "connections-exhausted": connectionsExhausted,
  undisturbed,
  latency,
  bandwidth,
  slicer,
  "slow-close": slowClose,
  "reset-before-arrival": resetBeforeArrival,
  "reset-after-execution": resetAfterExecution,
  "truncated-answer": truncatedAnswer,
  "black-hole-request": blackHoleRequest,
  "black-hole-answer": blackHoleAnswer,
  "link-down": linkDown,
};

export function inject(step: FaultStep, surroundings: Surroundings): Promise<Injected> {
  return faultOf(step).inject(step, surroundings);
}

export async function prepare(step: FaultStep, surroundings: Surroundings): Promise<Cure> {
  return (await faultOf(step).prepare?.(step, surroundings)) ?? (async () => undefined);
}

function faultOf(step: FaultStep): Fault {
  // The cast is safe: the type of `faults` matches each name to its step, but TypeScript loses that when indexing.
  return faults[step.fault] as Fault;
}
