/**
 * The steps of a run of operations:
 *
 * 1. Start the environments.
 * 2. Calibrate: learn from sample requests how the service behaves, and fit the size of the run to its speed.
 * 3. Run the scenarios, read the effects when the service is quiet, and judge the history. Repeat what is inconclusive.
 * 4. Minimise the failures.
 * 5. Record the code of the failures, and try their scripts.
 * 6. Stop the environments.
 */

import { Journal } from "../../history/journal.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { Target } from "../../model/target/target.ts";
import { type Calibration, calibrate } from "../../operations/run/calibration/calibrate.ts";
import { furtherRepeaters } from "../../operations/run/calibration/readiness.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { forFailingKey } from "../../operations/run/remote/keyless-check.ts";
import { sizeFor } from "../../operations/run/run-plan.ts";
import { runAll, type Stages } from "../../operations/run/running-order.ts";
import { minimise } from "../minimise/minimise.ts";
import { fitRun } from "./fit-run.ts";
import { withEnvironments } from "./open-run.ts";
import { withOverheardTraces } from "./overheard-traces.ts";
import { withRecordedCode } from "./record-code.ts";
import { recordAndJudge, recordStart } from "./record-run.ts";
import type { RunOptions } from "./run-options.ts";
import { numberingAfter, stageMaker } from "./stages.ts";
import { withTriedScripts } from "./try-scripts.ts";

export interface OperationOptions extends RunOptions {
  readonly explores?: true;
  /** Replaces the default way of running the scenarios. They then only decide which servers to start. */
  readonly play?: (stages: Stages, scenarios: readonly Scenario[], size: RunSize, progress: Progress) => Promise<void>;
  /** Selects the scenarios that this shard runs. Default: all. */
  readonly isOwn?: (scenario: Scenario) => boolean;
  /** Should the failures of this judgement be minimised? Default: no. */
  readonly minimises?: (judgement: Judgement) => boolean;
  /** The option that disables minimising, for messages. Default: `--no-minimise`. */
  readonly skippedBy?: string;
}

export function runOperationEngine(
  target: Target,
  scenarios: readonly Scenario[],
  given: OperationOptions,
): Promise<Judgement> {
  return withEnvironments(target, scenarios, given, async (open) => {
    const { environments } = open;
    await using journal = new Journal(open.path, given.onEvent);
    const stageOf = stageMaker(target, journal, open.secrets, given, numberingAfter(undefined));
    const later = environments.others.then((others) => others.map(stageOf));

    await using found = await calibrate([stageOf(environments.first)], { ...given, scenarios, later }).catch(
      (error) => {
        // If another environment failed to start, that also aborted the calibration, so report that failure.
        environments.failed.throwIfAborted();
        throw error;
      },
    );
    const { stages } = found;
    await open.check(stages[0]);
    const options = fitRun(given, found.fit);
    const size = await learnedSize(options, scenarios, found);
    await recordStart(stages, { ...options, found: { ...found, notes: [...(given.notes ?? []), ...found.notes] } });

    const { progress, isOwn, watch } = options;
    const planned = found.hasFailingKey ? forFailingKey(scenarios) : scenarios;
    const judgement = await recordAndJudge(
      open,
      stages,
      options,
      (playing) =>
        options.play?.(playing, planned, size, progress) ?? runAll(playing, planned, size, progress, isOwn, watch),
    );

    const afterwards = { ...options, stages, until: size.scenariosUntil };
    const isDue = judgement.result === "fail" && judgement.history.ending === "done" && options.minimises?.(judgement);
    // Records traces before minimising, because a history accepts no traces of the run after its first trial.
    const traced = await withOverheardTraces(judgement, stages);
    const minimised = isDue ? await minimise(traced, afterwards) : traced;

    return await withTriedScripts(withRecordedCode(minimised, stages[0]), afterwards);
  });
}

/** Adds to the size of the run what its plans must know from the calibration. */
async function learnedSize(
  { size, progress }: RunOptions,
  scenarios: readonly Scenario[],
  found: Calibration,
): Promise<RunSize> {
  const { stages, statements, repeatsReference, withoutWrites, isRedisDatabase } = found;
  const repeatsBodies = !sizeFor(scenarios, size).takesTurns && scenarios.some((one) => one.repeatsBodies);
  const repeaters = repeatsBodies ? await furtherRepeaters(stages[0], found) : [];
  if (!repeatsReference)
    progress.step("the service refuses the same body under a second key, so no scenario sends that");
  return {
    ...size,
    ...(statements && { holdsDuplicates: statements.holdsDuplicates }),
    repeatsReference,
    repeaters,
    withoutWrites,
    isRedisDatabase,
  };
}
