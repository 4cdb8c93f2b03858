/** Options that several commands share, and the functions that read their values. */

import { type Command, InvalidArgumentError } from "commander";
import { CONCURRENCY, CONCURRENCY_MAX, ROUNDS, ROUNDS_MAX, SEED_MAX } from "../../api/run/run-size.ts";

export const TARGET_HELP =
  "a target file, its folder, or a name from `idemproof list targets` (default: ./target.yaml)";

/** `quickScenarios` is the phrase that describes the scenarios of `--quick` in the help text. */
export function addSizeOptions(command: Command, quickScenarios = "only the main cases"): Command {
  return command
    .option("--seed <number>", "the random seed, to repeat a run (default: a new one)", upTo(SEED_MAX, 0))
    .option("--quick", `run ${quickScenarios}, and repeat each race ${ROUNDS.quick} times instead of ${ROUNDS.usual}`)
    .option(
      "--rounds <number>",
      `how many times to repeat each race (default: up to ${ROUNDS.usual})`,
      upTo(ROUNDS_MAX),
    )
    .option(
      "--concurrency <number>",
      `send at most this many requests at once (default: up to ${CONCURRENCY})`,
      upTo(CONCURRENCY_MAX, 2),
    );
}

/** Reads a whole number within limits. */
export function upTo(most: number, least = 1): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!Number.isSafeInteger(value) || value < least || value > most) {
      throw new InvalidArgumentError(`Expected a whole number from ${least} to ${most}.`);
    }
    return value;
  };
}

/** Refuses an empty path. A script may pass a variable that it never set, and the reports would fill the current folder. */
export function folderPath(text: string): string {
  if (text.trim() === "") throw new InvalidArgumentError("Expected the path of a folder.");
  return text;
}
