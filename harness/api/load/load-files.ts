/** Writes the report files of a load test. */
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { loadMarkdown } from "../../load/report/load-markdown.ts";
import { type LoadReport, loadSchema } from "../../load/report/load-report.ts";
import { WINDOWS_FOLDER } from "../../load/traffic/windows.ts";
import { writeReportFiles } from "../reports/report-files.ts";

/** A load deletes these first, so that no result of an earlier load remains. */
export const LOAD_FILES = ["load.json", "load.md", "load.html", WINDOWS_FOLDER, "logs"];

export function loadJson(report: LoadReport): string {
  return `${JSON.stringify(loadSchema.parse(report), null, 2)}\n`;
}

export async function saveLoad(report: LoadReport, directory: string): Promise<void> {
  await writeReportFiles(directory, {
    "load.json": () => loadJson(report),
    "load.md": () => loadMarkdown(report),
    "load.html": async () => (await pageCode()).loadPage(report),
  });
}

/** Loads the code of the HTML page. A load calls this before its traffic, because little time is left after Ctrl-C. */
export function pageCode(): Promise<typeof import("../../load/report/html/load-page.tsx")> {
  return import("../../load/report/html/load-page.tsx");
}

/**
 * Throws if "windows" has files that no load wrote. The report folder may be a project with its own folder of that
 * name.
 */
export async function checkWindowsAreOurs(directory: string): Promise<void> {
  const found = await readdir(join(directory, WINDOWS_FOLDER)).catch((): string[] => []);
  if (found.every((name) => /^\d{6,}$|^\.DS_Store$/.test(name))) return;
  throw new Failure(
    "usage",
    `${directory} has a folder "${WINDOWS_FOLDER}" that no load wrote: give another --report-dir`,
  );
}

/**
 * Writes the reports of a normal run beside the history of the worst violation. They show its requests, and suggest a
 * repair.
 */
export async function withEvidencePage(report: LoadReport, directory: string): Promise<LoadReport> {
  const history = report.violations[0]?.history ?? null;
  if (history === null) return report;
  // Imports these only for a violation, because they are a third of the code that a load would have to parse.
  const [{ PAGE, saveReports }, { storedRun }] = await Promise.all([
    import("../reports/save-reports.ts"),
    import("../stored-run.ts"),
  ]);
  try {
    const stored = await storedRun(join(directory, history));
    // Skips operations without a key. The usual reports count keys, and have no repair for such an operation.
    const { endpoints = {} } = stored.judgement?.history.run ?? {};
    if (report.violations[0]?.key === null && Object.values(endpoints).some((one) => one.keylessContract))
      return report;
    await saveReports(stored.report, stored.judgement, join(directory, dirname(history)));
  } catch (error) {
    warn(`warning: the page of ${history} could not be written: ${messageOf(error)}`);
    return report;
  }
  const page = join(dirname(history), PAGE);
  return { ...report, violations: report.violations.map((one) => (one.history === history ? { ...one, page } : one)) };
}
