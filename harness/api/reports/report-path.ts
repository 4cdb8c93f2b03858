/** Finds the report that the user names on the command line. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";

export const LATEST_REPORT = "reports/latest/report.json";

/** `given` is a report, or the folder of a run. */
export function reportAt(given: string): string {
  return existsSync(given) && statSync(given).isDirectory() ? join(given, "report.json") : given;
}
