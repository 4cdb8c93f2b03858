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
import { backendsOf, type EnvironmentChoices, environmentArguments } from "./backends.ts";
import type { RunOptions } from "./run-options.ts";
import { type SizeOptions, sizeArguments } from "./run-size.ts";

export interface EngineChoices extends SizeOptions, EnvironmentChoices {
  readonly timeoutMs?: number | undefined;
  readonly allowHost?: readonly string[];
  readonly against?: string | undefined;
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
  const words = [
    ...(source === null ? [NO_FILE] : sourceArguments(source)),
    ...sizeArguments(choices),
    ...environmentArguments(choices),
    ...(choices.against === undefined ? [] : ["--against", choices.against]),
  ];
  const options: RunOptions = {
    size,
    directory,
    signal,
    progress,
    version,
    timeoutMs: choices.timeoutMs ?? TIMEOUT_MS,
    backends: backendsOf(choices),
    command: [ownCommand(), ...words.map(shellWord)].join(" "),
  };
  return source === null ? options : { ...options, recipe: replaySettingsOf(target, source, options) };
}

function replaySettingsOf(
  target: DescribedTarget,
  source: Source,
  { size, timeoutMs, directory }: RunOptions,
): ReplaySettings {
  const report = shownPath(join(directory, "report.json"));
  const words = [...(source.kind === "direct" ? headerArguments(source) : []), report];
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
