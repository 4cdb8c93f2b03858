/** Prints the report of a load. */
import { join } from "node:path";
import { loadJson } from "../../api/load/load-files.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import { hasColor } from "../../api/terminal/color.ts";
import { isVerbose } from "../../api/terminal/verbose.ts";
import { escaped } from "../../core/escaped.ts";
import type { LoadReport } from "../../load/report/load-report.ts";
import { loadTerminal } from "../../load/report/load-terminal.ts";

export function printLoad(report: LoadReport, directory: string, asJson: boolean): void {
  const pathOf = (file: string): string => escaped(shownPath(join(directory, file)));
  process.stdout.write(
    asJson ? loadJson(report) : loadTerminal(report, hasColor(), pathOf, performance.now(), isVerbose()),
  );
}
