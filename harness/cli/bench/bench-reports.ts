/** Prints the result of a bench, and writes its report files. */

import { writeReportFiles } from "../../api/reports/report-files.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import { hasColor } from "../../api/terminal/color.ts";
import { isVerbose } from "../../api/terminal/verbose.ts";
import { benchMarkdown } from "../../load/bench/report/bench-markdown.ts";
import { differencesPlot, percentilesPlot } from "../../load/bench/report/bench-plots.ts";
import { type BenchReport, benchSchema } from "../../load/bench/report/bench-report.ts";
import { benchTerminal } from "../../load/bench/report/bench-terminal.ts";
import { withOwnNames } from "../../load/bench/report/bench-words.ts";
import { benchPage } from "../../load/bench/report/html/bench-page.tsx";
import { storagePlot } from "../../load/bench/report/storage-plot.ts";
import { withNotice } from "../output/notice.ts";

export function printBench(report: BenchReport, asJson: boolean, directory: string): void {
  if (asJson) return void process.stdout.write(jsonOf(report));
  const text = benchTerminal(report, hasColor(), { waitedMs: performance.now(), isBrief: !isVerbose() });
  process.stdout.write(withNotice(text, `reports in ${shownPath(directory)}`));
}

export async function writeBench(report: BenchReport, directory: string): Promise<void> {
  const named = withOwnNames(report);
  await writeReportFiles(directory, {
    "bench.json": () => jsonOf(report),
    "bench.html": () => benchPage(report),
    "bench.md": () => benchMarkdown(report),
    "percentiles.svg": () => percentilesPlot(named),
    "differences.svg": () => differencesPlot(named),
    "storage.svg": () => storagePlot(named),
  });
}

function jsonOf(report: BenchReport): string {
  return `${JSON.stringify(benchSchema.parse(report), null, 2)}\n`;
}
