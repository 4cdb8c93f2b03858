/** `idemproof again [target]`: replays the failures that are still open, and says which of them are fixed. */

import { dirname, join } from "node:path";
import { Command } from "commander";
import { closeFailure, type OpenFailure, openFailures } from "../api/failures/open-failures.ts";
import { recordedViolation } from "../api/failures/recorded-violation.ts";
import { countOf, type Repeat, replayVerdict } from "../api/failures/replay.ts";
import { readReport } from "../api/reports/report-file.ts";
import type { EnvironmentChoices } from "../api/run/backends.ts";
import type { GivenAgain } from "../api/target/target-source.ts";
import { escaped, escapedLines } from "../core/escaped.ts";
import { exitCodeOf, exitCodes } from "../core/exit.ts";
import { Failure } from "../core/fail.ts";
import { shellWord } from "../core/shell-word.ts";
import { ReportDirectory } from "../history/report-directory.ts";
import { worstOf } from "../model/run/invariant.ts";
import { PART_NAMES } from "../report/parts/whole.ts";
import { lastLine } from "../report/reporters/terminal/last-line.ts";
import { colorsOf } from "../report/reporters/terminal/terminal-style.ts";
import { hasColor } from "../terminal/color.ts";
import { interruption } from "../terminal/interruption.ts";
import { collect, several } from "../terminal/repeatable-options.ts";
import { debugFailure } from "./again-keep.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { upTo } from "./options/options.ts";
import { repeatsOf } from "./repeats.ts";

/** Enough repeats to reproduce a race on most machines. */
const TIMES = 10;
const TIMES_MAX = 1_000;

interface Options extends EnvironmentChoices, Pick<GivenAgain, "header"> {
  readonly times: number;
  /** The user has chosen `times`. */
  readonly hasTimes: boolean;
  /** The id of a violation. True: the first open failure. */
  readonly keep?: string | true;
  readonly allowHost?: readonly string[];
}

interface Outcome {
  readonly result: "pass" | "fail" | "inconclusive";
  readonly because: string;
}

const MARKS: Readonly<Record<Outcome["result"], string>> = {
  pass: "+ FIXED",
  fail: "x FAILED",
  inconclusive: "! CANNOT TELL",
};

export function againCommand(): Command {
  const command = new Command("again").argument("[target]", "only the failures of this target, by its name");
  return addEnvironmentOptions(command)
    .option("--times <number>", "the most replays of each failure", upTo(TIMES_MAX), TIMES)
    .option("--keep [violation]", "keep one failure's service running, and print curl commands")
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--header <line>", "after a run with --url: its header, 'name: value' (repeatable)", collect)
    .action(async (target: string | undefined, given: Options) => {
      const options = { ...given, hasTimes: command.getOptionValueSource("times") !== "default" };
      process.exitCode = await (options.keep === undefined ? replayOpen : keepOpen)(target, options);
    });
}

async function replayOpen(target: string | undefined, options: Options): Promise<number> {
  const signal = interruption();
  const lists = await openFailures();
  const results: Outcome["result"][] = [];
  for (const { directory, failures } of lists) {
    for (const failure of failures) {
      const report = join(directory, failure.run, "report.json");
      const outcome = await outcomeOf(report, failure, target, options, signal);
      if (signal.aborted) return exitCodes.interrupted;
      if (outcome === null) continue;
      results.push(outcome.result);
      process.stdout.write(
        `${MARKS[outcome.result].padEnd(13)}  ${escaped(failure.headline ?? failure.message)}\n               ${escapedLines(outcome.because)}\n`,
      );
      if (outcome.result === "pass") await closeFailure(directory, failure);
    }
  }
  const exitCode = results.length === 0 ? exitCodes.pass : exitCodeOf(worstOf(results));
  process.stdout.write(`${results.length === 0 ? "no failure is open" : countsLine(results, exitCode)}\n`);
  return exitCode;
}

/** The last failure may be fixed while an earlier one is not. */
function countsLine(results: readonly Outcome["result"][], exitCode: number): string {
  const count = (result: Outcome["result"]): number => results.filter((one) => one === result).length;
  const figures = `${count("pass")} fixed, ${count("fail")} failed again, ${count("inconclusive")} cannot tell`;
  return lastLine({ verdict: worstOf(results) }, exitCode, figures, colorsOf(hasColor()));
}

/** The later parts of a target file have their part after its name. */
function isOfTarget(name: string, target: string | undefined): boolean {
  return target === undefined || name === target || PART_NAMES.some((part) => name === `${target}-${part}`);
}

async function keepOpen(target: string | undefined, options: Options): Promise<number> {
  const { keep, header } = options;
  const open = (await openFailures()).flatMap(({ directory, failures }) =>
    failures.map(({ run, violation }) => ({ violation, path: join(directory, run, "report.json") })),
  );
  const named = await Promise.all(open.map(async (one) => ({ ...one, target: (await readReport(one.path)).target })));
  // `again --keep shop` names a target.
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
  const replay = await recordedViolation(chosen.path, chosen.violation, header === undefined ? {} : { header });
  const reportDir = join(".idemproof", "keep");
  await using _ = await ReportDirectory.claim(reportDir);
  await debugFailure(replay, { ...options, reportDir }, interruption());
  return exitCodeOf("pass");
}

/** Null: the failure belongs to another target than the user chose. */
async function outcomeOf(
  path: string,
  { violation }: OpenFailure,
  target: string | undefined,
  options: Options,
  signal: AbortSignal,
): Promise<Outcome | null> {
  try {
    const { header, hasTimes } = options;
    const replay = await recordedViolation(path, violation, header === undefined ? {} : { header });
    if (!isOfTarget(replay.report.target, target)) return null;
    // A journey places its holds and faults exactly. Only a burst depends on chance.
    const isExact = replay.target.file.journeys && replay.ofRecipe?.trial.kind !== "at-once";
    const times = isExact && !hasTimes ? 1 : options.times;
    const reportDir = join(".idemproof", "again");
    await using _ = await ReportDirectory.claim(reportDir);
    const repeats = await repeatsOf(replay, { ...options, times, reportDir, endsAtFailure: true }, signal);
    // The headline of a journey names its route, and its id says nothing more.
    const id = violation.startsWith("ends-as-clean-sequence.") ? "" : `, ${violation}`;
    const evidence = `${replay.report.target}${id}: failed again in ${countOf(repeats, "failed")} of ${repeats.length}`;
    const result = resultOf(repeats);
    const doubt = result === "inconclusive" ? repeats.find((one) => one.result === "inconclusive") : undefined;
    if (replay.violation.route && doubt) return { result, because: `${evidence}: ${doubt.because}` };
    const isSearched = replay.violation.searchedBy !== undefined && !replay.ofRecipe && doubt !== undefined;
    const remedy = `If that passes, remove ${dirname(dirname(path))} to close the failures of this target`;
    return { result, because: isSearched ? `${evidence}. ${doubt.because}. ${remedy}` : evidence };
  } catch (error) {
    // A target that is gone or has changed proves nothing about the failure. The others can still be replayed.
    if (error instanceof Failure) return { result: "inconclusive", because: error.message };
    throw error;
  }
}

function resultOf(repeats: readonly Repeat[]): Outcome["result"] {
  const verdict = replayVerdict(repeats);
  return verdict === "skip" ? "inconclusive" : verdict;
}
