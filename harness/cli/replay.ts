/** `idemproof replay <report.json> <violation id>`: runs one scenario several times, and counts how often it fails. */

import { resolve } from "node:path";
import { Command } from "commander";
import { type RecordedViolation, recordedViolation } from "../api/failures/recorded-violation.ts";
import { countOf, type Repeat, replayVerdict } from "../api/failures/replay.ts";
import { shownPath } from "../api/reports/shown-path.ts";
import type { EnvironmentChoices } from "../api/run/backends.ts";
import type { GivenAgain } from "../api/target/target-source.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { escaped } from "../core/escaped.ts";
import { exitCodeOf } from "../core/exit.ts";
import { ReportDirectory } from "../history/report-directory.ts";
import { interleavingTitle } from "../report/reporters/failures/interleaving-text.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath, upTo } from "./options/options.ts";
import { repeatsOf } from "./repeats.ts";

/** Limits the repeats, because each starts a database and a target. */
const TIMES_MAX = 1_000;
const TIMES = 10;

interface Options extends GivenAgain, EnvironmentChoices {
  readonly times: number;
  readonly json?: boolean;
  readonly reportDir: string;
  readonly allowHost?: readonly string[];
}

type Given = Omit<Options, "times"> & Partial<Pick<Options, "times">>;

export function replayCommand(): Command {
  const command = new Command("replay")
    .argument("<report>", "a report.json of an earlier run")
    .argument("<violation>", "the id of a violation in it, such as at-most-one-effect.1");
  return addEnvironmentOptions(command)
    .option(
      "--times <number>",
      `how many times to repeat the failed test (default: ${TIMES}, or 1 for a journey)`,
      upTo(TIMES_MAX),
    )
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest/replay")
    .option("--json", "print the result as JSON")
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--header <line>", "if the original run used --url: pass its --header again (repeatable)", collect)
    .option("--other-user <line>", "if the original run used --url: pass its --other-user again (repeatable)", collect)
    .option("--url <url>", "if the original run used --url: the service's current URL (repeatable)", several)
    .option("--body <text>", "if the original run used --url and its --body had a secret: pass that body again")
    .action(async (path: string, id: string, options: Given) => {
      process.exitCode = await replayViolation(path, id, options);
    });
}

async function replayViolation(path: string, id: string, given: Given): Promise<number> {
  const { url, body, header, otherUser } = given;
  const again = {
    ...(url && { url }),
    ...(body !== undefined && { body }),
    ...(header && { header }),
    ...(otherUser && { otherUser }),
  };
  const replay = await recordedViolation(path, id, again);
  // One repeat is enough for a journey. It confirms a failed trial itself, and after a passing trial it runs all trials
  // of the route.
  const options = { ...given, times: given.times ?? (replay.target.file.journeys ? 1 : TIMES) };
  const signal = interruption();
  await using _ = await ReportDirectory.claim(resolve(options.reportDir));
  if (!options.json) process.stdout.write(headOf(replay));
  const repeats = await repeatsOf(replay, options, signal, (repeat, number) => {
    if (!options.json) process.stdout.write(`  ${number}/${options.times}  ${escaped(inWords(repeat))}\n`);
  });
  process.stdout.write(options.json ? asJson(replay, repeats, signal.aborted) : tailOf(repeats, options));
  return exitCodeOf(replayVerdict(repeats));
}

function headOf(replay: RecordedViolation): string {
  const { report, violation, notes } = replay;
  const lines = [
    `replay of ${violation.id} in ${report.target}: ${violation.message}`,
    `each repeat runs ${playedIn(replay)}`,
    ...notes.map((note) => `note: ${note}`),
  ];
  return `${lines.map(escaped).join("\n")}\n`;
}

function playedIn({ recipe, violation, scenario, ofRecipe }: RecordedViolation): string {
  const { order, sequence, route } = violation;
  if (violation.isOfJourney) return `${violation.scenario} on ${violation.operation}, after a new recording`;
  if (route)
    return `${ofRecipe ? "this trial on a new recording. If it never fails, Idemproof plays " : ""}all trials of ${route.name}`;
  if (ofRecipe !== undefined)
    return `the recipe with a new object: ${ofRecipe.words.join(", ")}. If it never fails, the whole scenario ${scenario.id} runs too`;
  if (order !== undefined) return `the same interleaving with a new key: ${interleavingTitle(order)}`;
  if (sequence !== undefined) return "the same generated sequence with new keys";
  const { seed, rounds, samples, concurrency } = recipe.size;
  return `the whole scenario ${scenario.id} as in the run: seed ${seed}, ${rounds} rounds, ${samples} samples, bursts of up to ${concurrency} requests`;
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
    `histories and reports in ${shownPath(reportDir)}`,
    ...(repeats.length < times ? [`interrupted after ${repeats.length} of ${times}`] : []),
    ...(inconclusive > 0 ? [`${inconclusive} of ${repeats.length} inconclusive`] : []),
    `failed again in ${countOf(repeats, "failed")} of ${repeats.length}`,
  ];
  return `${lines.map(escaped).join("\n")}\n`;
}

function asJson(
  { report, recipe, violation, notes, ofRecipe }: RecordedViolation,
  repeats: readonly Repeat[],
  isInterrupted: boolean,
): string {
  const verdict = replayVerdict(repeats);
  const { id, invariant, scenario } = violation;
  const result = {
    violation: id,
    invariant,
    scenario,
    played: ofRecipe ? "recipe" : violation.order === undefined ? "scenario" : "order",
    target: report.target,
    seed: recipe.size.seed,
    notes,
    verdict: isInterrupted && verdict === "pass" ? "inconclusive" : verdict,
    times: repeats.length,
    failed: countOf(repeats, "failed"),
    held: countOf(repeats, "held"),
    inconclusive: countOf(repeats, "inconclusive"),
    repeats,
  };
  return `${JSON.stringify(result, null, 2)}\n`;
}
