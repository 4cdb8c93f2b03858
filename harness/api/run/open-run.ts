/** The first and the last step of both engines: start the environments, and stop them after the verdict. */

import { join } from "node:path";
import { bugText } from "../../core/bug.ts";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { emptyOf, makeLogs, RUN_FILES } from "../../history/report-directory.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import type { EnvironmentNeeds } from "../../operations/run/environment-names.ts";
import { type Environments, openEnvironments, proxiesOf } from "../../operations/run/environments.ts";
import { type CheckUndisturbed, withSecondTry } from "../../operations/run/second-try/second-try.ts";
import { stoppedBesideReports } from "../../operations/run/wind-down.ts";
import { serversIn, urlOf } from "../../service/backend.ts";
import { watchWallClock } from "../../service/machine/wall-clock.ts";
import type { RunOptions } from "./run-options.ts";
import type { StartedService } from "./started-service.ts";

/** A run whose first environment is ready. */
export interface OpenRun {
  readonly environments: Environments;
  /** The service of `init`, if the run has taken it over. */
  readonly started: StartedService | undefined;
  /** The path of the history. */
  readonly path: string;
  readonly secrets: readonly string[];
  readonly check: CheckUndisturbed;
  /** How far the wall clock has been set since the start. */
  readonly clockSetMs: () => number;
  /** Collects each judgement as soon as it is made, so that it survives a later error. */
  readonly judged: Judgement[];
}

type Options = RunOptions & Partial<Pick<OpenRun, "started">>;
type Steps = (open: OpenRun) => Promise<Judgement>;

/** If the service fails to start or to work, it starts again to find the cause. `steps` may then be called again. */
export function withEnvironments(
  target: Target,
  needs: readonly EnvironmentNeeds[],
  options: Options,
  steps: Steps,
): Promise<Judgement> {
  // The survey of `init` gets no second start without these parts, because it needs no verdict.
  const used = options.needsNoVerdict ? {} : { ...proxiesOf(target, needs), showsChanges: true };
  return withSecondTry(target, { ...options, used }, async (check) => {
    const open = { ...(await start(target, needs, options)), check };
    return await runAndStop(open, options, steps).catch((error: unknown) => failureBefore(error, open, options));
  });
}

async function start(
  target: Target,
  needs: readonly EnvironmentNeeds[],
  options: Options,
): Promise<Omit<OpenRun, "check">> {
  const { directory, started, progress, backends = {} } = options;
  const taken = started?.takeEnvironments();
  if (taken === undefined) {
    await emptyOf(directory, RUN_FILES);
    await makeLogs(join(directory, "logs"));
  }
  progress.phase?.("start");
  const secrets = secretsOf(target.file, serversIn(backends).flatMap(urlOf));
  return {
    environments: taken ?? (await openEnvironments(target, needs, secrets, options)),
    started: taken && started,
    path: join(directory, "history.ndjson"),
    secrets,
    clockSetMs: watchWallClock(),
    judged: [],
  };
}

async function runAndStop(open: OpenRun, options: Options, steps: Steps): Promise<Judgement> {
  const { environments } = open;
  await using _ = stoppedBesideReports(environments, options.signal);
  const judgement = await steps(open);
  if (options.whileUp === undefined) options.progress.step("stopping the servers");
  const all = [environments.first, ...(await environments.others)];
  await options.whileUp?.(judgement, new Map(all.map(([name, environment]) => [name, environment.target])));
  return judgement;
}

/** If the run has already failed, returns that verdict. An internal error during minimising or shutdown must not hide it. */
function failureBefore(error: unknown, { judged }: OpenRun, { signal }: Options): Judgement {
  const last = judged.at(-1);
  if (last?.result !== "fail" || error instanceof Failure || signal.aborted) throw error;
  warn(bugText(error));
  return last;
}
