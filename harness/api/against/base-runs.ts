/** Plays the trials of the branch on the merge base. */
import { join } from "node:path";
import { asFailure } from "../../core/fail.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { reportOf } from "../reports/run-report.ts";
import { saveReports } from "../reports/save-reports.ts";
import { shownPath } from "../reports/shown-path.ts";
import { type RunOptions, run } from "../run/engine.ts";
import { ONLY_PROGRESS } from "../run/only-progress.ts";
import { withRoutesInCode } from "../run/routes-in-code.ts";
import { prefixed } from "../run/run-parts.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { BaseService } from "./base-service.ts";
import type { Judged } from "./base-work.ts";

export class BaseRuns implements AsyncDisposable {
  readonly service: BaseService;
  readonly #part: TargetPart;
  readonly #options: RunOptions;

  /** `options` are those of the branch. */
  constructor(part: TargetPart, commit: string, options: RunOptions) {
    const logs = join(options.directory, "logs", "base");
    const progress = prefixed("base: ", options.progress);
    this.#part = part;
    this.#options = { ...options, directory: logs, progress };
    this.service = new BaseService(part, commit, { logs, signal: options.signal, onStep: progress.step });
  }

  /** Returns the reason if the base has no result. */
  play(scenarios: readonly Scenario[], branch: Judged): Promise<Judged | string> {
    return this.service
      .run((target) => runBase(target, scenarios, branch, this.#options))
      .catch((error: unknown) => whyNotStarted(error, this.#part.target, this.#options));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.service[Symbol.asyncDispose]();
  }
}

async function runBase(
  given: DescribedTarget,
  scenarios: readonly Scenario[],
  branch: Judged,
  options: RunOptions,
): Promise<Judged> {
  const target = await withRoutesInCode(given, branch.report.routeList !== undefined);
  const judgement = await run(target, scenarios, {
    ...options,
    watch: ONLY_PROGRESS,
  });
  const report = reportOf(judgement);
  await saveReports(report, judgement, options.directory);
  return { judgement, report };
}

function whyNotStarted(error: unknown, { file }: DescribedTarget, { signal, directory }: RunOptions): string {
  if (signal.aborted) return "the run was interrupted before the base had played";
  const { headline, code } = asFailure(error);
  const logs = code === "unavailable" ? "" : `. Its logs are in ${shownPath(directory)}`;
  const cause = headline.replace(/[;.] its (last lines|output).*/i, "");
  return redacted(`the base does not start: ${cause}${logs}`, secretsOf(file));
}
