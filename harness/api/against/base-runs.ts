/** Plays the trials of the branch on the merge base. */
import { join } from "node:path";
import { asFailure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { reportOf } from "../reports/run-report.ts";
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
  readonly #commit: string;
  readonly #options: RunOptions;

  /** `options` are those of the branch. */
  constructor(part: TargetPart, commit: string, options: RunOptions) {
    const logs = join(options.directory, "logs", "base");
    const progress = prefixed("base: ", options.progress);
    this.#part = part;
    this.#commit = commit;
    this.#options = { ...options, directory: logs, progress };
    this.service = new BaseService(part, commit, { logs, signal: options.signal, onStep: progress.step });
  }

  /** Notes for the report on how the base ran. */
  get notes(): readonly string[] {
    return this.service.notes;
  }

  /** Returns the reason if the base has no result. */
  play(scenarios: readonly Scenario[], branch: Judged): Promise<Judged | string> {
    if (!this.#options.signal.aborted) warn(`starting the merge base ${this.#commit.slice(0, 8)}, to see what is old`);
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
  // Write no reports, because a CI server would collect a second junit.xml with the old failures.
  return { judgement, report: reportOf(judgement) };
}

function whyNotStarted(error: unknown, { file }: DescribedTarget, { signal, directory }: RunOptions): string {
  if (signal.aborted) return "the run was interrupted before the base had played";
  const { headline, code } = asFailure(error);
  const logs = code === "unavailable" ? "" : `. Its logs are in ${shownPath(directory)}`;
  const cause = headline.replace(/[;.] its (last lines|output).*/i, "");
  return redacted(`the base does not start: ${cause}${logs}`, secretsOf(file));
}
