/** `idemproof known <report.json...>`: prints the failures of reports as a short file for `--known`. */
import { Command } from "commander";
import { readKnown } from "../api/report-file.ts";
import { knownFileOf } from "../report/known.ts";
import { knownFileText } from "../report/known-file.ts";

export function knownCommand(): Command {
  return new Command("known")
    .argument("<reports...>", "the report.json of one or more runs, or files that this command printed")
    .action(async (paths: readonly string[]) => {
      process.stdout.write(knownFileText(knownFileOf(await Promise.all(paths.map(readKnown)))));
    });
}
