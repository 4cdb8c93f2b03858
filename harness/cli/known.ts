/** `idemproof known [report.json...]`: prints the failures of reports as a short file, or saves it for the target. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Command } from "commander";
import { fixedFailuresOf } from "../api/failures/open-failures.ts";
import { saveKnown } from "../api/failures/save-known.ts";
import { judgedFile } from "../api/judge/judged-file.ts";
import { readKnown } from "../api/reports/report-file.ts";
import { reportOf } from "../api/reports/run-report.ts";
import { escaped } from "../core/escaped.ts";
import { Failure } from "../core/fail.ts";
import { warn } from "../core/warning.ts";
import { knownFileOf } from "../report/known.ts";
import { type KnownFile, knownFileText } from "../report/known-file.ts";
import type { Report } from "../report/report.ts";
import { toldCauses } from "../report/reporters/failures/told-causes.ts";
import { withoutFixed } from "../report/without-fixed.ts";

export const LATEST_REPORT = "reports/latest/report.json";

export function knownCommand(): Command {
  return new Command("known")
    .argument("[reports...]", `reports or known.json files (default: ${LATEST_REPORT})`)
    .option("--save", "update the target's known.json, keeping your notes and the entries that this run did not test")
    .action(known);
}

async function known(given: readonly string[], { save }: { readonly save?: boolean }): Promise<void> {
  if (given.length === 0 && !existsSync(LATEST_REPORT))
    throw new Failure(
      "usage",
      `${LATEST_REPORT}: found no such file. Run your target first, or give the path of a report.json`,
    );
  const files = (await Promise.all((given.length > 0 ? given : [LATEST_REPORT]).map(withOtherParts))).flat();
  if (!save) return void process.stdout.write(knownFileText(knownFileOf(files)));
  const reports = files.filter((one) => "verdict" in one);
  if (reports.length < files.length)
    throw new Failure(
      "usage",
      "--save: found a file of known failures, expected only reports. List such a file in `known` of the target file",
    );
  for (const line of await saveKnown(reports)) process.stdout.write(`${escaped(line)}\n`);
}

/** Also reads the reports of the other parts, if this is the first report of a target file with several parts. */
async function withOtherParts(path: string): Promise<readonly (Report | KnownFile)[]> {
  const first = await withOpenFailures(path);
  const parts = ("verdict" in first && first.whole?.parts) || [];
  const others = parts.flatMap(({ name, folder }) => {
    const other = join(dirname(path), folder, "report.json");
    if (folder === "") return [];
    // Only under the original file name. The folders beside a renamed copy may belong to a later run.
    if (basename(path) === "report.json" && existsSync(other)) return other;
    warn(`${path} does not have the failures of the part ${name}: add its report.json to the command`);
    return [];
  });
  return [first, ...(await Promise.all(others.map(withOpenFailures)))];
}

/** `again` does not rewrite the report of a run, so that report may have failures that are fixed by now. */
async function withOpenFailures(path: string): Promise<Report | KnownFile> {
  const file = await readKnown(path);
  if (!("verdict" in file)) return file;
  const fixed = await fixedFailuresOf(file);
  for (const { headline, message } of fixed)
    warn(`left out, because \`again\` found it fixed: ${escaped(headline ?? message)}`);
  const violations = toldCauses(file)
    .filter(({ lead }) => fixed.some(({ violation }) => violation === lead.id))
    .flatMap(({ lead, others }) => [lead, ...others]);
  return withoutFixed(await withJoinedCauses(file, path), violations);
}

/** A run keeps a new failure apart from a known one with the same cause. Once both are known, they count as one. */
async function withJoinedCauses(file: Report, path: string): Promise<Report> {
  const history = join(dirname(path), "history.ndjson");
  if (!file.known?.new.some(({ trial }) => trial) || !existsSync(history)) return file;
  const { startedAt, version, causes } = reportOf(await judgedFile(history, {}));
  return causes && startedAt === file.startedAt && version === file.version ? { ...file, causes } : file;
}
