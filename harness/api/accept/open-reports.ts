/** Reads the reports whose failures `accept all` saves. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { escaped } from "../../core/escaped.ts";
import { warn } from "../../core/warning.ts";
import type { Report } from "../../report/report.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { withoutFixed } from "../../report/without-fixed.ts";
import { fixedFailuresOf } from "../failures/open-failures.ts";
import { judgedFile } from "../judge/judged-file.ts";
import { readReport } from "../reports/report-file.ts";
import { reportOf } from "../reports/run-report.ts";

/** Also reads the reports of the other parts, if this is the first report of a target file with several parts. */
export async function openReportsAt(path: string): Promise<readonly Report[]> {
  const first = await withOpenFailures(path);
  const others = (first.whole?.parts ?? []).flatMap(({ name, folder }) => {
    const other = join(dirname(path), folder, "report.json");
    if (folder === "") return [];
    // Only under the original file name. The folders beside a renamed copy may belong to a later run.
    if (basename(path) === "report.json" && existsSync(other)) return other;
    warn(`${path} does not have the failures of the part ${name}: add its report.json with another --report`);
    return [];
  });
  return [first, ...(await Promise.all(others.map(withOpenFailures)))];
}

/** `again` does not rewrite the report of a run, so that report may have failures that are fixed by now. */
async function withOpenFailures(path: string): Promise<Report> {
  const file = await readReport(path);
  const fixed = await fixedFailuresOf(file);
  for (const { headline } of fixed) warn(`left out, because \`again\` found it fixed: ${escaped(headline)}`);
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
