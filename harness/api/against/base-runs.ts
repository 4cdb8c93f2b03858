/** Plays the trials of the branch on the merge base, unless an earlier run has kept their results. */
import { join } from "node:path";
import { escaped } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
import { mapValues } from "../../core/map-values.ts";
import { withUserPaths } from "../../core/user-paths.ts";
import { warn } from "../../core/warning.ts";
import type { TestChoice } from "../../model/run/test-choice.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { WIND_DOWN_MS } from "../../operations/run/budget.ts";
import { reportOf } from "../reports/run-report.ts";
import type { Present } from "../resume/run-inputs.ts";
import { run } from "../run/engine.ts";
import { ONLY_PROGRESS } from "../run/only-progress.ts";
import { withRoutesInCode } from "../run/routes-in-code.ts";
import type { RunOptions } from "../run/run-options.ts";
import { prefixed } from "../run/run-parts.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { BaseService, whyNotStarted } from "./base-service.ts";
import { groupsOf, type Judged } from "./base-work.ts";
import { baseInputsOf } from "./kept/base-inputs.ts";
import { KeptBuild } from "./kept/kept-build.ts";
import { isWhole, KeptResults } from "./kept/kept-results.ts";
import { piecesOf } from "./kept/wanted-work.ts";

interface Kept {
  readonly present: Present;
  readonly results: KeptResults;
  readonly build: KeptBuild;
}

/** What the run of the branch has found out about the test, so that the base need not find it out again. */
interface Learnt {
  readonly listsRoutes: boolean;
  /** The journeys that fail unless the ids of the database start at 1. */
  readonly fixedIds: readonly string[];
}

export class BaseRuns implements AsyncDisposable {
  readonly #service: BaseService;
  readonly #part: TargetPart;
  readonly #commit: string;
  readonly #ofBranch: RunOptions;
  readonly #options: RunOptions;
  #keptNotes: readonly string[] = [];
  /** Null if nothing can be kept. */
  #kept: Kept | null | undefined;

  /** `options` are those of the branch. */
  constructor(part: TargetPart, commit: string, options: RunOptions) {
    const logs = join(options.directory, "logs", "base");
    const progress = prefixed("base: ", options.progress);
    this.#part = part;
    this.#commit = commit;
    this.#ofBranch = options;
    this.#options = { ...options, directory: logs, progress };
    this.#service = new BaseService(part, commit, {
      logs,
      signal: options.signal,
      onStep: progress.step,
      build: async (target, copy, build) => {
        if (!this.#kept) await build();
        else if (await this.#kept.build.apply(target, copy, build)) progress.step("its build is reused");
      },
    });
  }

  /** Notes for the report on how the base ran. */
  get notes(): readonly string[] {
    return [...new Set([...this.#service.notes, ...this.#keptNotes])];
  }

  get hasChangedTest(): boolean {
    return this.#service.hasChangedTest;
  }

  /** Returns the reason if the base has no result. The result may have more trials than `tests` ask for. */
  play(tests: TestChoice, branch: Judged): Promise<Judged | string> {
    return this.#play(tests, branch).catch((error: unknown) => {
      this.#kept?.build.forget();
      return whyNotStarted(error, this.#part.target, this.#options);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#service[Symbol.asyncDispose]();
  }

  async #play(tests: TestChoice, branch: Judged): Promise<Judged | string> {
    if (this.#kept === undefined) this.#kept = await this.#openCache();
    const [kept, learnt, name] = [this.#kept, learntBy(branch), this.#commit.slice(0, 8)];
    const pieces = piecesOf(tests, learnt);
    const found = await kept?.results.find(pieces);
    if (found && "base" in found) {
      const note = `the merge base ${name} was not started: an earlier run kept its results, and its inputs are the same`;
      this.#keptNotes = [...found.notes, note];
      return found.base;
    }
    if (performance.now() + WIND_DOWN_MS > (this.#options.size.scenariosUntil ?? Infinity))
      return "--budget ended the run before the base had started";
    const again = found?.whyNot ? `. Its kept results do not serve, because ${found.whyNot}` : "";
    warn(escaped(`starting the merge base ${name}, to see what is old${again}`));
    this.#keptNotes = [];
    // The service returns only after it has proved that it ran its own code.
    const base = await this.#service.run((target) => runBase(target, tests, learnt, this.#options));
    if (kept && !this.#options.signal.aborted) await this.#keep(kept, base, branch, pieces).catch(sayNotKept);
    return base;
  }

  async #openCache(): Promise<Kept | null> {
    const { target, folder } = this.#part;
    const copy = await this.#service.unbuilt();
    if (target.file.start?.cache === false) return null;
    try {
      const present = baseInputsOf(target, copy, this.#commit, this.#ofBranch);
      const subject = [copy.directory, target.file.name, this.#commit];
      return { present, results: new KeptResults([subject, folder], present), build: new KeptBuild(subject, present) };
    } catch (error) {
      return sayNotKept(error);
    }
  }

  async #keep({ present, results, build }: Kept, base: Judged, branch: Judged, pieces: readonly string[]) {
    if (present.isOutdated()) throw new Error("a package or a file outside its folder changed while it ran");
    build.keep();
    const history = join(this.#options.directory, "history.ndjson");
    if (isWhole(base, branch)) await results.keep(history, { pieces, notes: this.#service.notes });
  }
}

function learntBy(branch: Judged): Learnt {
  const fixedIds = groupsOf(branch).flatMap(({ facts }) => (facts.needsFixedIds ? facts.journey : []));
  return { listsRoutes: branch.report.routeList !== undefined, fixedIds: [...new Set(fixedIds)].sort() };
}

async function runBase(
  given: DescribedTarget,
  tests: TestChoice,
  { listsRoutes, fixedIds }: Learnt,
  options: RunOptions,
): Promise<Judged> {
  const { journeys } = given.file;
  const withIds =
    journeys && mapValues(journeys, (one, name) => (fixedIds.includes(name) ? { ...one, fixedIds: true } : one));
  const file = { ...given.file, ...(withIds && { journeys: withIds }) };
  const target = await withRoutesInCode({ ...given, file, isCompared: true }, listsRoutes);
  const judgement = await run(target, tests, { ...options, watch: ONLY_PROGRESS });
  // Write no reports, because a CI server would collect a second junit.xml with the old failures.
  return { judgement, report: reportOf(judgement) };
}

/** A cache that fails costs only time. */
function sayNotKept(error: unknown): null {
  warn(escaped(`the results of the merge base are not kept: ${withUserPaths(messageOf(error))}`));
  return null;
}
