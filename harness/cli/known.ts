/** `idemproof known <report.json...>`: prints the failures of reports as a short file for `--known`. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Command } from "commander";
import { readKnown } from "../api/reports/report-file.ts";
import { warn } from "../core/warning.ts";
import { knownFileOf } from "../report/known.ts";
import { type KnownFile, knownFileText } from "../report/known-file.ts";
import type { Report } from "../report/report.ts";

export function knownCommand(): Command {
  return new Command("known")
    .argument("<reports...>", "the report.json of one or more runs, or files that this command printed")
    .action(async (paths: readonly string[]) => {
      process.stdout.write(knownFileText(knownFileOf((await Promise.all(paths.map(withOtherParts))).flat())));
    });
}

/** The first report of a target file with several parts stands for all of them. */
async function withOtherParts(path: string): Promise<readonly (Report | KnownFile)[]> {
  const first = await readKnown(path);
  const parts = ("verdict" in first && first.whole?.parts) || [];
  const others = parts.flatMap(({ name, folder }) => {
    const other = join(dirname(path), folder, "report.json");
    if (folder === "") return [];
    // The folders beside a renamed copy may belong to a later run.
    if (basename(path) === "report.json" && existsSync(other)) return other;
    warn(`${path} does not have the failures of the part ${name}: add its report.json to the command`);
    return [];
  });
  return [first, ...(await Promise.all(others.map(readKnown)))];
}
