import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import { benchesOnRecord, reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { benchMarkdown } from "../../load/bench/report/bench-markdown.ts";
import { differencesPlot, percentilesPlot } from "../../load/bench/report/bench-plots.ts";
import { benchTerminal } from "../../load/bench/report/bench-terminal.ts";
import { storagePlot } from "../../load/bench/report/storage-plot.ts";
import { jsonReport } from "./json.ts";
import { junitReport } from "./junit.ts";
import { markdownReport } from "./markdown/markdown.ts";
import { terminalReport } from "./terminal/terminal.ts";

const SNAPSHOTS = join(PROJECT, "harness", "report", "reporters", "snapshots");
const VERDICTS = ["pass", "fail", "inconclusive"] as const;

async function expectOnRecord(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await expect.soft(text).toMatchFileSnapshot(join(SNAPSHOTS, folder, name));
  }
}

test.each(VERDICTS)("a report whose verdict is %s matches its snapshot", async (verdict) => {
  const report = reportOnRecord(verdict);
  await expectOnRecord(verdict, {
    "terminal.txt": terminalReport(report, { color: false, callerHeaders: { alice: ["authorization"] } }),
    "report.md": markdownReport(report),
    "junit.xml": junitReport(report),
  });
});

test.each(VERDICTS)("a bench whose result is %s matches its snapshot", async (result) => {
  const report = benchesOnRecord[result];
  await expectOnRecord(`bench-${result}`, {
    "terminal.txt": benchTerminal(report, false),
    "bench.md": benchMarkdown(report),
    "percentiles.svg": percentilesPlot(report),
    "differences.svg": differencesPlot(report),
    "storage.svg": storagePlot(report),
  });
});

test.each(VERDICTS)("the JSON of a report whose verdict is %s holds all of it, a line for each value", (verdict) => {
  const report = reportOnRecord(verdict);
  const text = jsonReport(report);
  expect(JSON.parse(text)).toEqual(report);
  expect(text).toContain(`\n  "verdict": "${verdict}",\n`);
});
