/**
 * The command-line options that decide which trials run, such as `--quick` and `--seed`. If the user omits such an
 * option, `--resume` takes its value from the last run.
 */

import { resolve } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { shardText } from "../../model/run/shard.ts";
import { ownCommand } from "../own-command.ts";
import { environmentArguments } from "../run/backends.ts";
import type { EngineChoices } from "../run/engine-options.ts";
import type { ShardChoices } from "../shards/begin-shard.ts";
import type { TargetParts } from "../target/target-parts.ts";
import { firstEntryIn } from "./last-run.ts";

export const REPORT_DIR = "reports/latest";

export interface ResumeChoices extends EngineChoices, ShardChoices {
  readonly resume?: boolean | undefined;
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly route?: string | readonly string[] | undefined;
  /** A Git ref. Only the routes that have changed since the merge base are tested. */
  readonly since?: string | undefined;
  /** Like `since`, and a finding that the merge base has too does not count. */
  readonly against?: string | undefined;
  readonly known?: readonly string[];
  readonly failOnLimits?: boolean;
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
  return NAMES.flatMap((name) => wordsOf(KEPT[name], choices[name])).join(" ");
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

/** Builds the command that resumes a run. It lists only the options that `--resume` does not restore by itself. */
export function resumeCommand(path: string, choices: ResumeChoices, updatesSnapshots: boolean | undefined): string {
  const { reportDir, shard } = choices;
  return [
    ownCommand(),
    shellWord(path),
    "--resume",
    ...wordsOf("--report-dir", resolve(reportDir) !== resolve(REPORT_DIR) && reportDir),
    ...wordsOf("--shard", shard && shardText(shard)),
    ...wordsOf("--run-name", choices.runName),
    ...wordsOf("--known", choices.known),
    ...wordsOf("--fail-on-limits", choices.failOnLimits),
    ...wordsOf("--allow-host", choices.allowHost),
    ...wordsOf("--update-routes", updatesSnapshots),
    ...environmentArguments(choices).map(shellWord),
  ].join(" ");
}

function wordsOf(flag: string, value: boolean | number | string | readonly string[] = false): readonly string[] {
  if (typeof value === "boolean") return value ? [flag] : [];
  return [value].flat().flatMap((one) => [flag, shellWord(String(one))]);
}
