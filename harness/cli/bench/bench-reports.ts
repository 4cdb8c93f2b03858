/** The reports of a bench: one is printed, and all are written beside the histories. */

import { writeReportFiles } from "../../api/save-reports.ts";
import { shownPath } from "../../api/shown-path.ts";
import { type BenchReport, benchSchema } from "../../report/bench-report.ts";
import { benchMarkdown } from "../../report/reporters/bench-markdown.ts";
import { differencesPlot, percentilesPlot } from "../../report/reporters/bench-plots.ts";
import { benchTerminal } from "../../report/reporters/bench-terminal.ts";
import { benchPage } from "../../report/reporters/html/bench-page.tsx";
import { storagePlot } from "../../report/reporters/storage-plot.ts";
import { hasColor } from "../../terminal/color.ts";
import { withNotice } from "../output/notice.ts";

export function printBench(report: BenchReport, asJson: boolean, directory: string): void {
  if (asJson) return void process.stdout.write(jsonOf(report));
  const text = benchTerminal(report, hasColor(), { waitedMs: performance.now() });
  process.stdout.write(withNotice(text, `reports in ${shownPath(directory)}`));
}

export async function writeBench(report: BenchReport, directory: string): Promise<void> {
  await writeReportFiles(directory, {
    "bench.json": jsonOf(report),
    "bench.html": benchPage(report),
    "bench.md": benchMarkdown(report),
    "percentiles.svg": percentilesPlot(report),
    "differences.svg": differencesPlot(report),
    "storage.svg": storagePlot(report),
  });
}

function jsonOf(report: BenchReport): string {
  return `${JSON.stringify(benchSchema.parse(report), null, 2)}\n`;
}
