/** Checks that no unusual value from a service crashes a reporter. `ODD_RUNS=300` tries more values. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import fc from "fast-check";
import { expect, test } from "vitest";
import { pageOf } from "../../api/reports/page.ts";
import { storedRun } from "../../api/stored-run.ts";
import { annotationsOf } from "../../cli/output/annotations.ts";
import { benchMarkdown } from "../../load/bench/report/bench-markdown.ts";
import { benchTerminal } from "../../load/bench/report/bench-terminal.ts";
import { benchPage } from "../../load/bench/report/html/bench-page.tsx";
import { loadPage } from "../../load/report/html/load-page.tsx";
import { loadMarkdown } from "../../load/report/load-markdown.ts";
import { loadTerminal } from "../../load/report/load-terminal.ts";
import { reportSchema } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { junitReport } from "../../report/reporters/junit.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";
import { terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";
import { runSummarySchema } from "../../report/run-summary-schema.ts";
import { loadSketches } from "./load-sketch.ts";
import { type Oddity, type OddPlaces, oddities, withOddity } from "./odd-values.ts";
import { FIXTURES } from "./released-files.ts";
import { benchesOnRecord } from "./reports-on-record.ts";
import { temporaryFiles } from "./temporary-files.ts";

const RUNS = Number(process.env["ODD_RUNS"] ?? 4);
const LIMIT = { timeout: RUNS * 30_000 };
const PLAIN = { color: false, callerHeaders: {} };

const IN_HISTORY: OddPlaces = {
  values:
    /\/(cells|was|headers|refused|values|fields)\/|\/(body|body\/text|request\/path|steps\/\*\/text|lines\/\*|amount|site|object|ahead|file)$/,
  nulls: /\/(cells|was)\/|\/bookings\/\*\/amount$/,
  names: /\/(?:cells|was|times|refs)\/(\w+)$|\/(?:place|table|column|(?:tables|reads|writes)\/\*)$/,
};
const IN_FIGURES: OddPlaces = {
  values: /\/(p\d[\d.]*|max|\w*Rate|count|samples|message|expected|actual|label|target|outcome)$/,
};

// biome-ignore format: a list
const HISTORIES = [
  "7ec009f5/states", "7ec009f5/rivals", "7ec009f5/defects", "4f3c183b/records", "87ffe7fe/broken-once",
  "87ffe7fe/broken-webhooks", "2ce031bd/tables-failure", "2ce031bd/calls-failure", "2ce031bd/fuzz", "format-1/fail", "format-1/client",
];

async function eventsOf(folder: string): Promise<readonly unknown[]> {
  const path = join(FIXTURES, folder, "history.ndjson");
  const bytes = folder.startsWith("format-1") ? await readFile(path) : gunzipSync(await readFile(`${path}.gz`));
  return JSON.parse(`[${bytes.toString().trim().split("\n")}]`);
}

/** Writes the report of these events in each format, and resolves to the HTML page. */
async function reportInEachFormat(events: readonly unknown[]): Promise<string> {
  const text = events.map((one) => `${JSON.stringify(one)}\n`).join("");
  const path = join(await temporaryFiles({ "history.ndjson": text }), "history.ndjson");
  const { report, judgement } = await storedRun(path);
  for (const format of [briefReport, terminalReport, markdownReport, junitReport, annotationsOf]) format(report, PLAIN);
  if (judgement) reportSchema.parse(JSON.parse(jsonReport(report)));
  runSummarySchema.parse(runSummaryOf(report));
  return pageOf(report, judgement, path);
}

function survives<Data>(data: Data, places: OddPlaces, pageFor: (odd: Data) => string | Promise<string>) {
  const property = fc.asyncProperty(oddities(data, places), async (oddity) => {
    expect((await pageFor(withOddity(data, oddity, places))).includes("<x-odd")).toBe(false);
  });
  return fc.assert(property, { seed: 7, numRuns: RUNS, endOnFailure: true });
}

test.each(HISTORIES)("each format reports the history %s with odd values", LIMIT, async (folder) => {
  await survives(await eventsOf(folder), IN_HISTORY, reportInEachFormat);
});

test("each format reports a booking whose amount was no number", LIMIT, async () => {
  const path = "/*/group/restored/objects/*/states/*/steps/*/bookings/*/amount";
  const oddity: Oddity = { edits: [{ path, text: "", number: 0, isNull: true, every: 1 }], renamed: [] };
  await reportInEachFormat(withOddity(await eventsOf("7ec009f5/states"), oddity, IN_HISTORY));
});

test.each(Object.entries(loadSketches))("each format reports a load (%s) with odd figures", LIMIT, (_, load) =>
  survives(load, IN_FIGURES, (odd) => {
    loadTerminal(odd, false, String);
    loadMarkdown(odd);
    return loadPage(odd);
  }),
);

test("each format reports a bench with odd figures", LIMIT, () =>
  survives(benchesOnRecord.fail, IN_FIGURES, (odd) => {
    benchTerminal(odd, false);
    benchMarkdown(odd);
    return benchPage(odd);
  }),
);
