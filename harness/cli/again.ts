/** `idemproof again [target]`: replays the failures that are still open, and says which of them are fixed. */

import { dirname, join } from "node:path";
import { Command, Option } from "commander";
import { closeFailure, type OpenFailure, openFailures } from "../api/failures/open-failures.ts";
import { type RecordedViolation, recordedViolation } from "../api/failures/recorded-violation.ts";
import { countOf, replayVerdict } from "../api/failures/replay.ts";
import { type SavedFailure, savedFailureOf, savedRoutes } from "../api/failures/saved-failures.ts";
import { readReport } from "../api/reports/report-file.ts";
import type { EnvironmentChoices } from "../api/run/backends.ts";
import type { GivenAgain } from "../api/target/target-source.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { isVerbose } from "../api/terminal/verbose.ts";
import { escaped } from "../core/escaped.ts";
import { exitCodeOf, exitCodes } from "../core/exit.ts";
import { asFailure, Failure } from "../core/fail.ts";
import { grouped } from "../core/grouped.ts";
import { shellWord } from "../core/shell-word.ts";
import { ReportDirectory } from "../history/report-directory.ts";
import type { RouteGroup } from "../model/run/route-group.ts";
import { PART_NAMES } from "../report/parts/whole.ts";
import { summaryText, summaryWith } from "../report/reporters/run-summary.ts";
import type { ReportedFinding, RunSummary } from "../report/run-summary-schema.ts";
import { recheckedFinding, type Saved } from "./again-findings.ts";
import { type Outcome, type Rechecked, recheckJourneys } from "./again-journeys.ts";
import { debugFailure } from "./again-keep.ts";
import { againText, verdictOf } from "./again-lines.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { upTo } from "./options/options.ts";
import { repeatsOf } from "./repeats.ts";

/** Enough repeats to reproduce a race on most machines. */
const TIMES = 10;
const TIMES_MAX = 1_000;

interface Options extends EnvironmentChoices, Pick<GivenAgain, "header" | "otherUser"> {
  readonly times: number;
  /** True if the user passed `--times`. */
  readonly hasTimes: boolean;
  /** The id of a violation, or `true` for the first open failure. */
  readonly keep?: string | true;
  readonly json?: boolean;
  readonly allowHost?: readonly string[];
}

/** An open failure with the path of its report. `replay` is a `Failure` if its target is gone or has changed. */
interface Listed extends Saved {
  readonly replay: RecordedViolation | Failure;
  /** Set if it can share a run with the other failures of its target. */
  readonly saved?: SavedFailure | undefined;
}

const REPORT_DIR = join(".idemproof", "again");

export function againCommand(): Command {
  const command = new Command("again").argument("[target]", "repeat only the failures of the target with this name");
  return addEnvironmentOptions(command)
    .option(
      "--times <number>",
      "repeat each failure at most this often; a journey's failure usually needs one try",
      upTo(TIMES_MAX),
      TIMES,
    )
    .option("--keep [violation]", "keep the service running to debug one failure, and print curl commands")
    .addOption(new Option("--json", "print the result as JSON").conflicts("keep"))
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--header <line>", "if the original run used --url: pass its --header again (repeatable)", collect)
    .option("--other-user <line>", "if the original run used --url: pass its --other-user again (repeatable)", collect)
    .action(async (target: string | undefined, given: Options) => {
      const options = { ...given, hasTimes: command.getOptionValueSource("times") !== "default" };
      process.exitCode = await (options.keep === undefined ? replayOpen : keepOpen)(target, options);
    });
}

async function replayOpen(target: string | undefined, options: Options): Promise<number> {
  const signal = interruption();
  const text = againText(isVerbose());
  const outcomes: Outcome[] = [];
  const findings: ReportedFinding[] = [];
  const questions: RunSummary["questions"] = [];
  for (const { directory, failures } of await openFailures()) {
    const listed = await readFailures(directory, failures, target, options);
    const runs = grouped(listed, (one) => (one.saved ? JSON.stringify(one.saved.replay.recipe.source) : one));
    for (const together of runs.values()) {
      // A service that does not start proves nothing about its failures. The others can still be replayed.
      const found = await outcomesOf(together, outcomes.length + 1, options, signal).catch(
        (error: unknown): Rechecked => ({
          outcomes: signal.aborted ? [] : together.map((_, index) => cannotTell(asFailure(error), index)),
        }),
      );
      if (options.json) signal.throwIfAborted();
      if (signal.aborted) return exitCodes.interrupted;
      for (const [index, outcome] of found.outcomes.entries()) {
        const failure = together[index]?.failure;
        const { state, lines, headline = failure?.headline ?? failure?.message ?? "" } = outcome;
        const finding = options.json && (await recheckedFinding(outcome, together[index]));
        if (finding) findings.push(finding);
        if (!options.json) process.stdout.write(text.outcome({ state, lines: [escaped(headline), ...lines] }));
        if (failure && state === "fixed") await closeFailure(directory, failure);
      }
      outcomes.push(...found.outcomes);
      questions.push(...(found.questions ?? []));
    }
  }
  const reasons = outcomes.flatMap(({ state, lines }) => (state === "cannot-tell" ? lines : []));
  const summary = summaryWith(verdictOf(outcomes), { findings, questions, reasons: [...new Set(reasons)] });
  process.stdout.write(options.json ? summaryText(summary) : text.end(outcomes, questions));
  return exitCodeOf(verdictOf(outcomes));
}

function cannotTell({ message, headline }: Failure, index: number): Outcome {
  return { state: "cannot-tell", lines: [index === 0 ? message : headline] };
}

async function readFailures(
  directory: string,
  failures: readonly OpenFailure[],
  target: string | undefined,
  options: Options,
): Promise<readonly Listed[]> {
  const listed: Listed[] = [];
  for (const [run, ofRun] of grouped(failures, (one) => one.run)) {
    const path = join(directory, run, "report.json");
    let routes: readonly RouteGroup[] | undefined;
    for (const failure of ofRun)
      try {
        const replay = await recordedViolation(path, failure.violation, headersOf(options));
        if (!isOfTarget(replay.report.target, target)) continue;
        routes ??= replay.target.file.journeys ? await savedRoutes(join(directory, run, "history.ndjson")) : [];
        listed.push({ failure, path, replay, saved: savedFailureOf(replay, routes) });
      } catch (error) {
        listed.push({ failure, path, replay: asFailure(error) });
      }
  }
  return listed;
}

/** Also matches the later parts of a target file, which are named `<target>-<part>`. */
function isOfTarget(name: string, target: string | undefined): boolean {
  return target === undefined || name === target || PART_NAMES.some((part) => name === `${target}-${part}`);
}

function headersOf({ header, otherUser }: Options): GivenAgain {
  return { ...(header && { header }), ...(otherUser && { otherUser }) };
}

async function keepOpen(target: string | undefined, options: Options): Promise<number> {
  const { keep } = options;
  const open = (await openFailures()).flatMap(({ directory, failures }) =>
    failures.map(({ run, violation }) => ({ violation, path: join(directory, run, "report.json") })),
  );
  const named = await Promise.all(open.map(async (one) => ({ ...one, target: (await readReport(one.path)).target })));
  // The value of `--keep` may be a violation id, or a target name as in `again --keep shop`.
  const fitting = named.filter(
    (one) =>
      isOfTarget(one.target, target) &&
      (typeof keep !== "string" || keep === one.violation || isOfTarget(one.target, keep)),
  );
  const chosen = fitting.find((one) => one.target === target) ?? fitting[0];
  if (chosen === undefined) {
    const wanted = [target, keep].filter((word) => typeof word === "string").join(" ");
    const others = [...new Set(named.map((one) => `again ${shellWord(one.target)} --keep ${one.violation}`))];
    const remedy =
      others.length === 0 ? "Call it in the folder in which a run has failed" : `These are open: ${others.join(", ")}`;
    throw new Failure("usage", `found no open failure${wanted && ` for ${wanted}`}. ${remedy}`);
  }
  const replay = await recordedViolation(chosen.path, chosen.violation, headersOf(options));
  const reportDir = join(".idemproof", "keep");
  await using _ = await ReportDirectory.claim(reportDir);
  await debugFailure(replay, { ...options, reportDir }, interruption());
  return exitCodeOf("pass");
}

/** `number` names the report folder of a shared run. */
async function outcomesOf(
  together: readonly [Listed, ...Listed[]],
  number: number,
  options: Options,
  signal: AbortSignal,
): Promise<Rechecked> {
  const [{ replay, path }] = together;
  if (replay instanceof Failure) throw replay;
  await using _ = await ReportDirectory.claim(REPORT_DIR);
  const saved = together.flatMap((one) => one.saved ?? []);
  if (saved.length === 0) return { outcomes: [await replayAlone(replay, path, options, signal)] };
  const times = options.hasTimes ? options.times : 1;
  return await recheckJourneys(saved, { ...options, times, reportDir: join(REPORT_DIR, String(number)) }, signal);
}

async function replayAlone(
  replay: RecordedViolation,
  path: string,
  options: Options,
  signal: AbortSignal,
): Promise<Outcome> {
  const { violation, report, target, ofRecipe } = replay;
  // One replay is enough for a journey, which places its pauses and faults exactly. Only a burst depends on chance.
  const isExact = target.file.journeys && ofRecipe?.trial.kind !== "at-once";
  const times = isExact && !options.hasTimes ? 1 : options.times;
  const repeats = await repeatsOf(replay, { ...options, times, reportDir: REPORT_DIR, endsAtFailure: true }, signal);
  // Omits the violation id for a journey, because the headline already names the route.
  const id = violation.route ? "" : `, ${violation.id}`;
  const evidence = `${report.target}${id}: failed again in ${countOf(repeats, "failed")} of ${repeats.length}`;
  const verdict = replayVerdict(repeats);
  if (verdict === "pass" || verdict === "fail")
    return { state: verdict === "pass" ? "fixed" : "still-fails", lines: [evidence] };
  const doubts = repeats.flatMap((one) => (one.result === "inconclusive" ? one.because : [])).slice(0, 1);
  const isSearched = violation.searchedBy !== undefined && !ofRecipe && !violation.route;
  const remedy = `If that passes, remove ${dirname(dirname(path))} to close the failures of this target`;
  return { state: "cannot-tell", lines: [evidence, ...doubts, ...(isSearched ? [remedy] : [])] };
}
