/** Turns what a user chose into the options of the engine. Every run gets them here, so none skips the host check. */

import { join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { TIMEOUT_MS } from "../../model/run/load.ts";
import { digestOf, type ReplaySettings, type Source } from "../../model/run/replay-settings.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { ownCommand } from "../own-command.ts";
import { version } from "../package.ts";
import { shownPath } from "../reports/shown-path.ts";
import { checkHosts } from "../target/hosts.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { headerArguments, sourceArguments } from "../target/target-source.ts";
import { accessArguments, backendsOf, type EnvironmentChoices } from "./backends.ts";
import { flagWords } from "./flag-words.ts";
import type { RunOptions } from "./run-options.ts";
import { type SizeOptions, sizeArguments } from "./run-size.ts";

export interface EngineChoices extends SizeOptions, EnvironmentChoices {
  readonly timeoutMs?: number | undefined;
  readonly allowHost?: readonly string[];
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly route?: string | readonly string[] | undefined;
  /** A Git ref. Only the routes that have changed since the merge base are tested. */
  readonly since?: string | undefined;
  /** Like `since`, and a finding that the merge base has too does not count. */
  readonly against?: string | undefined;
  readonly known?: readonly string[];
  readonly failOnLimits?: boolean;
}

type Setting = Pick<RunOptions, "size" | "directory" | "signal" | "progress">;

/** The placeholder in a command line for a target that has no file. */
const NO_FILE = "<target file>";

/** Throws a `usage` failure for a host that is not allowed. */
export function engineOptionsOf(
  { target, source }: TargetPart,
  choices: EngineChoices,
  { size, directory, signal, progress }: Setting,
): RunOptions {
  checkHosts(target.file, choices.allowHost ?? []);
  const options: RunOptions = {
    size,
    directory,
    signal,
    progress,
    version,
    timeoutMs: choices.timeoutMs ?? TIMEOUT_MS,
    backends: backendsOf(choices),
    command: commandOf(source, choices),
    narrowedBy: narrowingWords(choices).join(" "),
  };
  return source === null ? options : { ...options, recipe: replaySettingsOf(target, source, choices, options) };
}

/** Leaves out the seed and the choice of trials, because the command for one failure adds its own. */
function commandOf(source: Source | null, choices: EngineChoices): string {
  const ofTarget = source === null ? [NO_FILE] : sourceArguments(source);
  return [
    ownCommand(),
    ...[...ofTarget, ...sizeArguments(choices), ...accessArguments(choices)].map(shellWord),
    ...flagWords("--timeout", choices.timeoutMs !== TIMEOUT_MS && choices.timeoutMs),
    ...flagWords("--known", choices.known),
    ...flagWords("--fail-on-limits", choices.failOnLimits),
    ...flagWords("--against", choices.against),
  ].join(" ");
}

function narrowingWords({ since, route, only, except }: EngineChoices): readonly string[] {
  return [
    ...flagWords("--since", since),
    ...flagWords("--route", route),
    ...flagWords("--only", only),
    ...flagWords("--except", except),
  ];
}

function replaySettingsOf(
  target: DescribedTarget,
  source: Source,
  choices: EngineChoices,
  { size, timeoutMs, directory }: RunOptions,
): ReplaySettings {
  const report = shownPath(join(directory, "report.json"));
  const words = [...(source.kind === "direct" ? headerArguments(source) : []), report, ...accessArguments(choices)];
  const { seed, rounds, samples, concurrency, takesTurns, inFlightMax, share, crowdMax } = size;
  return {
    source,
    digest: digestOf(target),
    size: {
      seed,
      rounds,
      samples,
      concurrency,
      ...(takesTurns === undefined ? {} : { takesTurns }),
      ...(inFlightMax && { inFlightMax }),
      ...(share && { share }),
      ...(crowdMax && { crowdMax }),
    },
    timeoutMs,
    command: [ownCommand("again"), ...words.map(shellWord)].join(" "),
  };
}
