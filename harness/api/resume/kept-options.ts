/**
 * The command-line options that decide which trials run, such as `--quick` and `--seed`. If the user omits such an
 * option, `--resume` takes its value from the last run.
 */

import { resolve } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { shardText } from "../../model/run/shard.ts";
import { ownCommand } from "../own-command.ts";
import { accessArguments } from "../run/backends.ts";
import type { EngineChoices } from "../run/engine-options.ts";
import { flagWords } from "../run/flag-words.ts";
import type { ShardChoices } from "../shards/begin-shard.ts";
import type { TargetParts } from "../target/target-parts.ts";
import { firstEntryIn } from "./last-run.ts";

export const REPORT_DIR = "reports/latest";

export interface ResumeChoices extends EngineChoices, ShardChoices {
  readonly resume?: boolean | undefined;
  readonly bail?: boolean;
  /** How many processes share the routes of a journey. Default: as the cores and the memory allow. */
  readonly workers?: number | undefined;
  /**
   * Whether to find the fewest steps that reproduce each failure. Default: true, unless `IDEMPROOF_NO_MINIMISE` is set.
   */
  readonly minimise?: boolean | undefined;
  readonly reportDir: string;
}

const KEPT = {
  quick: "--quick",
  seed: "--seed",
  route: "--route",
  since: "--since",
  against: "--against",
  only: "--only",
  except: "--except",
  rounds: "--rounds",
  concurrency: "--concurrency",
  timeoutMs: "--timeout",
} as const;
const NAMES = Object.keys(KEPT) as readonly (keyof typeof KEPT)[];

export function withKeptOptions<Choices extends ResumeChoices>(parts: TargetParts, choices: Choices): Choices {
  const part = parts.find(({ target }) => target.file.journeys);
  const last = choices.resume && part ? firstEntryIn(resolve(choices.reportDir, part.folder ?? "")) : undefined;
  if (last === undefined || last.target.name !== part?.target.file.name) return choices;
  // Another seed names another run, whose options must not narrow this one.
  if (choices.seed !== undefined && choices.seed !== last.kept.seed) return choices;
  // With `--run-name`, the seed is derived from that name, so do not reuse the last run's seed.
  const kept = keptOf({ ...last.kept, ...(choices.runName !== undefined && { seed: undefined }) });
  return { ...choices, ...kept, ...keptOf(choices) };
}

/** Returns the path of the last run's target file, as the user typed it. */
export function lastTargetIn(reportDir: string): string | undefined {
  return (firstEntryIn(resolve(reportDir)) ?? firstEntryIn(resolve(reportDir, "journeys")))?.target.path;
}

export function keptOf(choices: { readonly [Name in keyof typeof KEPT]?: unknown }): object {
  return Object.fromEntries(NAMES.flatMap((name) => (choices[name] === undefined ? [] : [[name, choices[name]]])));
}

/** Formats the options that `--resume` reuses from the last run, such as `--quick --seed 7`. */
export function keptInWords(choices: ResumeChoices): string {
  return keptWords(choices).join(" ");
}

/** Returns the options that must be equal in the last run and the resumed run, keyed by flag. */
export function comparedOptions(choices: ResumeChoices): Readonly<Record<string, unknown>> {
  const kept = NAMES.map((name) => [KEPT[name], choices[name] && [choices[name]].flat().sort().join()]);
  return {
    ...Object.fromEntries(kept),
    "--shard": choices.shard && shardText(choices.shard),
    "--database": choices.database?.kind ?? "embedded",
  };
}

/**
 * Builds the command that continues a run, without its `--budget`. It also lists the options that `--resume` restores,
 * because the saved progress may be missing, on another machine, or replaced by that of a later run.
 */
export function resumeCommand(path: string, choices: ResumeChoices, updatesSnapshots: boolean | undefined): string {
  const { reportDir, shard } = choices;
  return [
    ownCommand(),
    shellWord(path),
    "--resume",
    ...keptWords(choices),
    ...flagWords("--report-dir", resolve(reportDir) !== resolve(REPORT_DIR) && reportDir),
    ...flagWords("--shard", shard && shardText(shard)),
    ...flagWords("--run-name", choices.runName),
    ...flagWords("--known", choices.known),
    ...flagWords("--fail-on-limits", choices.failOnLimits),
    ...flagWords("--bail", choices.bail),
    ...flagWords("--workers", choices.workers),
    ...flagWords("--no-minimise", choices.minimise === false),
    ...flagWords("--update-routes", updatesSnapshots),
    ...accessArguments(choices).map(shellWord),
  ].join(" ");
}

function keptWords(choices: ResumeChoices): readonly string[] {
  return NAMES.flatMap((name) => flagWords(KEPT[name], choices[name]));
}
