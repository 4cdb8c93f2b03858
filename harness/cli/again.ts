/** `idemproof again`: repeats the open failures, or one failure of a report, and says which of them are fixed. */

import { join } from "node:path";
import { Command, Option } from "commander";
import { closeFailure, openFailures } from "../api/failures/open-failures.ts";
import { reportAt } from "../api/reports/report-path.ts";
import type { EnvironmentChoices } from "../api/run/backends.ts";
import type { GivenAgain } from "../api/target/target-source.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { isVerbose } from "../api/terminal/verbose.ts";
import { escaped } from "../core/escaped.ts";
import { exitCodeOf, exitCodes } from "../core/exit.ts";
import { asFailure, Failure } from "../core/fail.ts";
import { grouped } from "../core/grouped.ts";
import { ReportDirectory } from "../history/report-directory.ts";
import { summaryText, summaryWith } from "../report/reporters/run-summary.ts";
import type { ReportedFinding, RunSummary } from "../report/run-summary-schema.ts";
import { recheckAlone } from "./again-alone.ts";
import { firstOpen, type Listed, listedInReport, listedOpen } from "./again-failures.ts";
import { recheckedFinding } from "./again-findings.ts";
import { type Outcome, type Rechecked, recheckJourneys } from "./again-journeys.ts";
import { debugFailure } from "./again-keep.ts";
import { againText, verdictOf } from "./again-lines.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath, upTo } from "./options/options.ts";

/** Enough repeats to reproduce a race on most machines. */
const TIMES = 10;
/** Limits the repeats, because each starts a database and a target. */
const TIMES_MAX = 1_000;
const REPORT_DIR = join(".idemproof", "again");
const KEEP_DIR = join(".idemproof", "keep");

interface Options extends EnvironmentChoices, GivenAgain {
  readonly times?: number;
  /** The id of a violation, or `true` for the first failure. */
  readonly keep?: string | true;
  readonly json?: boolean;
  readonly reportDir?: string;
  readonly allowHost?: readonly string[];
}

/** The arguments of the command: the open failures of `target`, or one `failure` of a `report`. */
interface Wanted {
  readonly target?: string | undefined;
  readonly report?: string;
  readonly failure?: string | undefined;
}

export function againCommand(): Command {
  const command = new Command("again")
    .argument("[target]", "repeat only the failures of the target with this name. Or a report.json, or its folder")
    .argument("[failure]", "with a report: the number of a failure, or a violation's id, such as at-most-one-effect.1");
  return addEnvironmentOptions(command)
    .option(
      "--times <number>",
      `repeat each failure at most this often (default: ${TIMES}, or usually 1 for a journey). With a report, run every repeat, and count those that fail`,
      upTo(TIMES_MAX),
    )
    .option("--keep [violation]", "keep the service running to debug one failure, and print curl commands")
    .option("--report-dir <path>", `the report folder (default: ${REPORT_DIR})`, folderPath)
    .addOption(new Option("--json", "print the result as JSON").conflicts("keep"))
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--header <line>", "after a run with --url: pass its --header again (repeatable)", collect)
    .option("--other-user <line>", "after a run with --url: pass its --other-user again (repeatable)", collect)
    .option("--other-credential <line>", "after a run with --url: pass this flag again (repeatable)", collect)
    .option("--url <url>", "after a run with --url: the service's current URL (repeatable)", several)
    .option("--body <text>", "after a run with --url: pass its --body again, if it had a secret")
    .action(async (first: string | undefined, failure: string | undefined, options: Options) => {
      const isReport = first !== undefined && (failure !== undefined || first.endsWith(".json"));
      const wanted = isReport ? { report: reportAt(first), failure } : { target: first };
      process.exitCode = await (options.keep === undefined ? recheck : keepRunning)(wanted, options);
    });
}

async function recheck(wanted: Wanted, options: Options): Promise<number> {
  const signal = interruption();
  const text = againText(isVerbose());
  const outcomes: Outcome[] = [];
  const findings: ReportedFinding[] = [];
  const questions: RunSummary["questions"] = [];
  for await (const listed of listsOf(wanted, options)) {
    const runs = grouped(listed, (one) => (one.saved ? JSON.stringify(one.saved.replay.recipe.source) : one));
    for (const together of runs.values()) {
      // A service that does not start proves nothing about its failures. The others can still be replayed.
      const found = await outcomesOf(together, outcomes.length + 1, options, signal).catch(
        (error: unknown): Rechecked => {
          if (wanted.report !== undefined) throw error;
          return { outcomes: signal.aborted ? [] : together.map((_, index) => cannotTell(asFailure(error), index)) };
        },
      );
      if (options.json) signal.throwIfAborted();
      if (signal.aborted) return exitCodes.interrupted;
      for (const [index, outcome] of found.outcomes.entries()) {
        const { failure, open } = together[index] ?? {};
        const { state, lines, headline = failure?.headline ?? "" } = outcome;
        const finding = options.json && (await recheckedFinding(outcome, together[index]));
        if (finding) findings.push(finding);
        if (!options.json) process.stdout.write(text.outcome({ state, lines: [escaped(headline), ...lines] }));
        if (open && state === "fixed") await closeFailure(open.directory, open.failure);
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

/** Yields the failures of one target at a time. */
async function* listsOf({ target, report, failure }: Wanted, options: Options): AsyncIterable<readonly Listed[]> {
  if (report !== undefined) yield listedInReport(report, failure, givenAgain(options), options.times !== undefined);
  else for (const list of await openFailures()) yield listedOpen(list, target, givenAgain(options));
}

function givenAgain({ url, body, header, otherUser, otherCredential }: Options): GivenAgain {
  return {
    ...(url && { url }),
    ...(body !== undefined && { body }),
    ...(header && { header }),
    ...(otherUser && { otherUser }),
    ...(otherCredential && { otherCredential }),
  };
}

/** `number` names the report folder of a shared run. */
async function outcomesOf(
  together: readonly [Listed, ...Listed[]],
  number: number,
  options: Options,
  signal: AbortSignal,
): Promise<Rechecked> {
  const [first] = together;
  const { replay, open } = first;
  if (replay instanceof Failure) throw replay;
  const { reportDir = REPORT_DIR } = options;
  await using _ = await ReportDirectory.claim(reportDir);
  const saved = together.flatMap((one) => one.saved ?? []);
  if (saved.length > 0) {
    const shared = { ...options, times: options.times ?? 1, reportDir: join(reportDir, String(number)) };
    return await recheckJourneys(saved, shared, signal);
  }
  // One replay is enough for a journey, which places its pauses and faults exactly. Only a burst depends on chance.
  const isExact = replay.target.file.journeys && replay.ofRecipe?.trial.kind !== "at-once";
  const times = options.times ?? (isExact ? 1 : TIMES);
  const endsAtFailure = open !== undefined || options.times === undefined;
  return { outcomes: [await recheckAlone(replay, first, { ...options, times, reportDir, endsAtFailure }, signal)] };
}

function cannotTell({ message, headline }: Failure, index: number): Outcome {
  return { state: "cannot-tell", lines: [index === 0 ? message : headline] };
}

async function keepRunning({ target, report, failure }: Wanted, options: Options): Promise<number> {
  const { keep, reportDir = KEEP_DIR } = options;
  const [word, given] = [typeof keep === "string" ? keep : undefined, givenAgain(options)];
  const [named] = report === undefined ? [] : await listedInReport(report, failure ?? word, given, true);
  const replay = named?.replay ?? (await firstOpen(target, word, given));
  if (replay instanceof Failure) throw replay;
  await using _ = await ReportDirectory.claim(reportDir);
  await debugFailure(replay, { ...options, times: 1, reportDir }, interruption());
  return exitCodeOf("pass");
}
