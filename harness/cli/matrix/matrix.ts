/** `idemproof matrix <targets…>`: runs several targets, one after the other, and compares them in one table. */

import { join, resolve } from "node:path";
import { Command } from "commander";
import { ALL_INVARIANTS } from "../../api/judge/judge-run.ts";
import { version } from "../../api/package.ts";
import { writeReportFiles } from "../../api/reports/report-files.ts";
import { reportOf } from "../../api/reports/run-report.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import type { EnvironmentChoices } from "../../api/run/backends.ts";
import { type SizeOptions, sizeOf } from "../../api/run/run-size.ts";
import { chosenTests } from "../../api/target/chosen-tests.ts";
import { hasColor } from "../../api/terminal/color.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { several } from "../../api/terminal/repeatable-options.ts";
import { exitCodeOf, exitCodes } from "../../core/exit.ts";
import { Failure } from "../../core/fail.ts";
import { emptyOf, ReportDirectory } from "../../history/report-directory.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { columnOf } from "../../operations/report/matrix-column.ts";
import { type Column, matrixOf } from "../../report/matrix/matrix.ts";
import { matrixMarkdown } from "../../report/reporters/matrix/matrix-markdown.ts";
import { matrixTerminal } from "../../report/reporters/matrix/matrix-terminal.ts";
import type { NamedTarget } from "../named-run.ts";
import { upToMs } from "../options/duration.ts";
import { addEnvironmentOptions } from "../options/environment-options.ts";
import { addSizeOptions, folderPath } from "../options/options.ts";
import { writeJobSummary } from "../output/job-summary.ts";
import { reportFailure } from "../output/report-failure.ts";
import { writeReports } from "../output/run-reports.ts";
import { judgementOf, type MatrixRunOptions } from "./matrix-run.ts";
import { matrixTargets } from "./matrix-targets.ts";

interface Options extends SizeOptions, EnvironmentChoices {
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly timeout: number;
  readonly allowHost?: readonly string[];
  readonly resume?: boolean;
  readonly reportDir: string;
  readonly json?: boolean;
}

const WORST_FIRST = [exitCodes.violated, exitCodes.usage, exitCodes.inconclusive];

export function matrixCommand(): Command {
  const command = new Command("matrix").argument("[targets...]", "the targets to compare (default: ./target.yaml)");
  return addEnvironmentOptions(addSizeOptions(command))
    .option("--only <scenario>", "run only these scenarios (repeatable, or comma-separated)", several)
    .option("--except <scenario>", "skip these scenarios (repeatable, or comma-separated)", several)
    .option(
      "--timeout <time>",
      "how long to wait for a response; a bare number is milliseconds",
      upToMs(600_000),
      10_000,
    )
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--resume", "reuse finished runs whose code, target file, and options are unchanged")
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest/matrix")
    .option("--json", "print the result as JSON")
    .action(async (paths: readonly string[], options: Options) => {
      process.exitCode = await runMatrix(paths, options);
    });
}

async function runMatrix(paths: readonly string[], options: Options): Promise<number> {
  const targets = await matrixTargets(paths, options.allowHost ?? []);
  const { scenarios, journeys } = await chosenTests(options);
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  await emptyOf(directory, ["matrix.json", "matrix.md"]);
  const size = sizeOf(options, options.only === undefined);
  const shared = { ...options, scenarios, journeys, signal, size, timeoutMs: options.timeout };
  const columns: Column[] = [];
  const codes = new Set<number>();
  for (const one of targets) {
    const { column, exitCode } = await runColumn(one, { ...shared, directory: join(directory, one.name) });
    if (signal.aborted) {
      console.error("idemproof: interrupted. The same command with --resume keeps the runs that are finished");
      return exitCodes.interrupted;
    }
    columns.push(column);
    codes.add(exitCode);
  }
  await deliver(columns, directory, options);
  return WORST_FIRST.find((code) => codes.has(code)) ?? exitCodes.pass;
}

/** A target that cannot start gets a column that says why, and the others still run. */
async function runColumn(one: NamedTarget, options: MatrixRunOptions): Promise<{ column: Column; exitCode: number }> {
  const head = { name: one.name, versions: one.target.file.versions ?? {} };
  try {
    await using _ = await ReportDirectory.claim(options.directory);
    const judgement = await judgementOf(one, options);
    const report = reportOf(judgement);
    await writeReports(report, judgement, options.directory);
    return { column: columnOf({ ...head, judgement, report }), exitCode: exitCodeOf(report.verdict) };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const reasons = [withoutEnvironment(error.message)];
    return { column: { ...head, verdict: "not-run", reasons, run: null, cells: {} }, exitCode: reportFailure(error) };
  }
}

async function deliver(columns: readonly Column[], directory: string, { json }: Options): Promise<void> {
  const matrix = matrixOf(columns, ALL_INVARIANTS, version);
  const files = { "matrix.json": `${JSON.stringify(matrix, null, 2)}\n`, "matrix.md": matrixMarkdown(matrix) };
  await writeReportFiles(directory, files);
  await writeJobSummary(files["matrix.md"]);
  const page = shownPath(join(directory, "matrix.md"));
  process.stdout.write(json ? files["matrix.json"] : `${matrixTerminal(matrix, hasColor())}evidence in ${page}\n`);
}
