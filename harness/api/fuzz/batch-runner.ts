/** Runs batches of fuzz sequences in one long-lived environment, and judges each batch as soon as it ends. */

import { devNull } from "node:os";
import type { HistoryBuilder } from "../../history/history-builder.ts";
import { Journal } from "../../history/journal.ts";
import { weight } from "../../model/judging/check.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { History } from "../../model/run/history.ts";
import type { Batch, Sequence } from "../../model/run/sequence.ts";
import type { Shard } from "../../model/run/shard.ts";
import type { Harm } from "../../model/target/harm.ts";
import { withFootprints } from "../../operations/judge/footprints/footprints.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeScenarios } from "../../operations/judge/judge.ts";
import { sequencesBehind } from "../../operations/judge/search.ts";
import { batchScenario } from "../../operations/plan/sequence-batch.ts";
import { endClients } from "../../operations/run/claims/last-retries.ts";
import { readGroundTruth } from "../../operations/run/last-reading.ts";
import { watchMachine } from "../../operations/run/machine-watch.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { runAll } from "../../operations/run/running-order.ts";
import type { Stage } from "../../operations/run/stage.ts";

export interface FailedSequence {
  readonly sequence: Sequence;
  readonly invariant: string;
  readonly harm: Harm | undefined;
}

interface BatchResult {
  readonly history: History;
  readonly failures: readonly FailedSequence[];
}

export type RunBatch = (batch: Batch) => Promise<BatchResult>;

/** Discards the progress messages of a batch, because the search reports its own progress. */
const SILENT = { step: () => undefined, scenario: () => undefined };

/**
 * Returns a function that runs and judges one batch. `recorded` must receive every event of the run. These verdicts
 * only guide the search: the report is made from the stored history.
 */
export function batchRunner(stage: Stage, size: RunSize, recorded: HistoryBuilder, shard: Shard): RunBatch {
  let batches = 0;
  return async (batch) => {
    const id = `fuzz-${batches * shard.count + shard.index}`;
    batches += 1;
    // Each reading of the effects includes all earlier ones, so only the run's last reading is stored.
    await using journal = new Journal(devNull, (event) => {
      // A reading of the rules has only the new rows, so each one is stored.
      if (event.type === "rules") stage.journal.record(event);
      else if (event.type !== "job" || event.scenario === id) recorded.add(event);
    });
    const endMachineWatch = watchMachine({ ...stage, journal });
    try {
      await runAll([stage], [batchScenario(id, batch)], size, SILENT);
      await endClients(stage, stage.signal.aborted);
    } finally {
      endMachineWatch();
    }
    await readGroundTruth({ ...stage, journal });
    stage.signal.throwIfAborted();
    const run = withFootprints(recorded.build());
    const scenarios = run.scenarios.filter(({ scenario }) => scenario.id === id);
    const [verdict] = judgeScenarios({ ...run, scenarios }, invariants);
    if (verdict === undefined) throw new Error(`the history lacks ${id}`);
    return { history: verdict.history, failures: failuresIn(verdict) };
  };
}

function failuresIn({ history, checks }: ScenarioVerdict): readonly FailedSequence[] {
  return checks
    .filter((check) => weight(check) === "fail")
    .flatMap(({ invariant: { id: invariant }, verdict }) =>
      (verdict.result === "fail" ? verdict.violations : []).flatMap((violation) =>
        sequencesBehind(history, violation).map((sequence) => ({ sequence, invariant, harm: violation.harm })),
      ),
    );
}
