/** `idemproof replay <report.json> <violation id>`: plays one scenario several times, and counts how often it fails. */
import { relative, resolve } from "node:path";
import { Command } from "commander";
import { type RunOptions, run } from "../api/engine.ts";
import { checkHosts } from "../api/hosts.ts";
import { hasOtherStatements, playOrderAgain, whyNotPlayed } from "../api/order-again.ts";
import { version } from "../api/package.ts";
import { type RecordedViolation, recordedViolation } from "../api/recorded-violation.ts";
import type { GivenAgain } from "../api/target-source.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { Progress } from "../play/progress.ts";
import { ReportDirectory } from "../recording/report-directory.ts";
import { reportOf } from "../report/make-report.ts";
import { countOf, type Repeat, repeatIn, replayVerdict } from "../report/replay.ts";
import type { ReportedViolation } from "../report/report.ts";
import { orderTitle } from "../report/reporters/order-text.ts";
import { exitCodeOf, exitCodes } from "./exit.ts";
import { interruption } from "./interruption.ts";
import { addLabOptions, backendsOf, type LabChoices } from "./lab-options.ts";
import { collect, folderPath, several, upTo } from "./options.ts";
import { progressOn } from "./progress.ts";
import { recipeOf } from "./recipe.ts";
import { writeReports } from "./run-reports.ts";

/** Each repeat starts a database and a target. */
const TIMES_MAX = 1_000;
const OTHER_STATEMENTS = "the target now sends other statements than in the report; `explore` plays all their orders";

interface Options extends GivenAgain, LabChoices {
  readonly times: number;
  readonly json?: boolean;
  readonly reportDir: string;
  readonly allowHost?: readonly string[];
}

export function replayCommand(): Command {
  const command = new Command("replay")
    .description("play the scenario of one violation again, and count how often the violation shows again")
    .argument("<report>", "a report.json of an earlier run")
    .argument("<violation>", "the id of a violation in it, such as at-most-one-effect.1");
  return addLabOptions(command)
    .option("--times <number>", "how many times to play it", upTo(TIMES_MAX), 10)
    .option("--report-dir <path>", "a folder for each run's history and reports", folderPath, "reports/latest/replay")
    .option("--json", "print JSON")
    .option("--allow-host <host>", "allow tests of this host outside this machine (repeatable)", several)
    .option("--header <line>", "for a run with --url: its headers again, 'name: value' (repeatable)", collect)
    .option("--url <url>", "for a run with --url: where the target is now (repeatable)", several)
    .option("--body <text>", "for a run with --url: its body again, if it contained a secret")
    .action(async (path: string, id: string, options: Options) => {
      process.exitCode = await replayViolation(path, id, options);
    });
}

async function replayViolation(path: string, id: string, options: Options): Promise<number> {
  const { url, body, header } = options;
  const again = { ...(url && { url }), ...(body !== undefined && { body }), ...(header && { header }) };
  const replay = await recordedViolation(path, id, again);
  checkHosts(replay.target.file, options.allowHost ?? []);
  const signal = interruption();
  await using _ = await ReportDirectory.claim(resolve(options.reportDir));
  if (!options.json) process.stdout.write(headOf(replay));
  const repeats = await repeatsOf(replay, options, signal, (repeat, number) => {
    if (!options.json) process.stdout.write(`  ${number}/${options.times}  ${inWords(repeat)}\n`);
  });
  process.stdout.write(options.json ? asJson(replay, repeats) : tailOf(repeats, options));
  return signal.aborted ? exitCodes.interrupted : exitCodeOf(replayVerdict(repeats));
}

type Repeating = Pick<Options, "times" | "reportDir" | keyof LabChoices> & {
  /** One failure is enough for the caller. */
  readonly endsAtFailure?: boolean;
};

/** Plays a violation's scenario, or its order of statements, several times. */
export async function repeatsOf(
  replay: RecordedViolation,
  options: Repeating,
  signal: AbortSignal,
  said: (repeat: Repeat, number: number) => void = () => {},
): Promise<readonly Repeat[]> {
  const repeats: Repeat[] = [];
  const add = (repeat: Repeat): void => {
    repeats.push(repeat);
    said(repeat, repeats.length);
  };
  const { order } = replay.violation;
  if (order !== undefined) for (const repeat of await ordersPlayed(replay, order, options, signal)) add(repeat);
  while (order === undefined && repeats.length < options.times) {
    const judgement = await played(replay, repeats.length + 1, options, signal);
    if (judgement === null) break;
    add(repeatIn(judgement, replay.violation));
    if (options.endsAtFailure && countOf(repeats, "failed") > 0) break;
  }
  return repeats;
}

/** One run plays the order several times, each time with another key. */
async function ordersPlayed(
  replay: RecordedViolation,
  order: NonNullable<ReportedViolation["order"]>,
  options: Repeating,
  signal: AbortSignal,
): Promise<readonly Repeat[]> {
  const { violation, scenario, target } = replay;
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  const runOptions = runOptionsOf(replay, { options, directory, signal, progress });
  try {
    const { judgement, repeats } = await playOrderAgain(
      target,
      scenario,
      { ...violation, order },
      options.times,
      runOptions,
    );
    await writeReports(reportOf(judgement), judgement, directory);
    if (signal.aborted) return repeats;
    if (countOf(repeats, "failed") === 0 && hasOtherStatements(judgement, order)) {
      progress.end();
      process.stderr.write(`note: ${OTHER_STATEMENTS}\n`);
    }
    const unplayed: Repeat = { result: "inconclusive", because: whyNotPlayed(judgement) };
    return Array.from({ length: options.times }, (_, index) => repeats[index] ?? unplayed);
  } finally {
    progress.end();
  }
}

/** Plays the scenario once more. Null after an interruption, since half a run proves nothing. */
async function played(
  replay: RecordedViolation,
  number: number,
  options: Repeating,
  signal: AbortSignal,
): Promise<Judgement | null> {
  const directory = resolve(options.reportDir, String(number));
  const progress = progressOn(process.stderr);
  const told = prefixed(`repeat ${number} of ${options.times}: `, progress);
  const runOptions = runOptionsOf(replay, { options, directory, signal, progress: told });
  try {
    const judgement = await run(replay.target, [replay.scenario], invariants, runOptions);
    await writeReports(reportOf(judgement), judgement, directory);
    return signal.aborted ? null : judgement;
  } catch (error) {
    if (signal.aborted) return null;
    throw error;
  } finally {
    progress.end();
  }
}

/** As in the run that found the violation. */
function runOptionsOf(
  { report, recipe, target }: RecordedViolation,
  { options, ...given }: Pick<RunOptions, "directory" | "signal" | "progress"> & { readonly options: Repeating },
): RunOptions {
  const { source, size, timeoutMs } = recipe;
  return {
    ...given,
    size,
    backends: backendsOf(options),
    timeoutMs,
    version,
    command: report.command,
    recipe: recipeOf(target, source, { size, timeoutMs, directory: given.directory }),
  };
}

function prefixed(words: string, { step, scenario }: Progress): Progress {
  return {
    step: (text) => step(words + text),
    scenario: (number, of, title) => scenario(number, of, words + title),
  };
}

function headOf({ report, recipe, violation, scenario, notes }: RecordedViolation): string {
  const { seed, rounds, samples, concurrency } = recipe.size;
  const lines = [
    `replay of ${violation.id} in ${report.target}: ${violation.message}`,
    violation.order !== undefined
      ? `each repeat plays the same order of statements with a new key: ${orderTitle(violation.order)}`
      : `each repeat plays the whole scenario ${scenario.id} as in the run: seed ${seed}, ${rounds} rounds, ${samples} samples, bursts of up to ${concurrency} requests`,
    ...notes.map((note) => `note: ${note}`),
  ];
  return `${lines.join("\n")}\n`;
}

function inWords(repeat: Repeat): string {
  switch (repeat.result) {
    case "failed":
      return `failed again: ${repeat.because}`;
    case "held":
      return "held";
    case "inconclusive":
      return `inconclusive: ${repeat.because}`;
  }
}

function tailOf(repeats: readonly Repeat[], { times, reportDir }: Options): string {
  const inconclusive = countOf(repeats, "inconclusive");
  const lines = [
    `histories and reports in ${relative(process.cwd(), resolve(reportDir)) || "."}`,
    ...(repeats.length < times ? [`interrupted after ${repeats.length} of ${times}`] : []),
    ...(inconclusive > 0 ? [`${inconclusive} of ${repeats.length} inconclusive`] : []),
    `failed again in ${countOf(repeats, "failed")} of ${repeats.length}`,
  ];
  return `${lines.join("\n")}\n`;
}

function asJson({ report, recipe, violation, notes }: RecordedViolation, repeats: readonly Repeat[]): string {
  const { id, invariant, scenario } = violation;
  const result = {
    violation: id,
    invariant,
    scenario,
    played: violation.order === undefined ? "scenario" : "order",
    target: report.target,
    seed: recipe.size.seed,
    notes,
    verdict: replayVerdict(repeats),
    times: repeats.length,
    failed: countOf(repeats, "failed"),
    held: countOf(repeats, "held"),
    inconclusive: countOf(repeats, "inconclusive"),
    repeats,
  };
  return `${JSON.stringify(result, null, 2)}\n`;
}
