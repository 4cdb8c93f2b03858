/** `idemproof contract`: writes the page that clients of an API need to retry correctly. */
import { existsSync } from "node:fs";
import { Command } from "commander";
import { readReport } from "../api/reports/report-file.ts";
import { LATEST_REPORT, reportAt } from "../api/reports/report-path.ts";
import { chosenTarget } from "../api/target/chosen-target.ts";
import { checkHasKeys } from "../api/target/part-scenarios.ts";
import { clientGuide } from "../clients/report/client-guide.ts";
import { Failure } from "../core/fail.ts";
import { isDescribedAsIn } from "../model/run/replay-settings.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import type { Report } from "../report/report.ts";
import { TARGET_HELP } from "./options/options.ts";

interface Options {
  readonly report?: string;
}

export function contractCommand(): Command {
  return new Command("contract")
    .argument("[target]", TARGET_HELP)
    .option(
      "--report <path>",
      `a run's report.json or folder; the guide marks the promises that this run verified (default: ${LATEST_REPORT})`,
    )
    .action(async (path: string | undefined, { report = LATEST_REPORT }: Options) => {
      const target = await chosenTarget(path);
      checkHasKeys(target, "contract");
      process.stdout.write(withoutEnvironment(clientGuide(target.file, target.contract, await runOf(target, report))));
    });
}

/**
 * The report of a run that matches the current target file. If there is none, prints why to stderr and returns null.
 */
async function runOf(target: DescribedTarget, given: string): Promise<Report | null> {
  const path = reportAt(given);
  const without = (why: string): null => {
    console.error(
      `idemproof: no statement is marked as verified: ${why}. Run the service first, or name its report with --report`,
    );
    return null;
  };
  try {
    const report = await readReport(path);
    if (report.target !== target.file.name) return without(`${path} is the report of another target`);
    return report.recipe !== null && isDescribedAsIn(report.recipe, target)
      ? report
      : without(`the target file has changed since ${path}`);
  } catch (error) {
    if (given !== LATEST_REPORT || !(error instanceof Failure)) throw error;
    return without(existsSync(path) ? error.message : `there is no ${path}`);
  }
}
