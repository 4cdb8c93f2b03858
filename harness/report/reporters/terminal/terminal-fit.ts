/** The rows about the best fitting contract, for the terminal. */
import type { Report } from "../../report.ts";
import { FIT_TITLE, fitRows } from "../fit-rows.ts";
import type { Colors } from "./terminal-style.ts";

export function fitLines(report: Report, colors: Colors): readonly string[] {
  const rows = fitRows(report);
  if (rows.length === 0) return [];
  const width = Math.max(...rows.map(({ label }) => label.length));
  const lines = rows.flatMap(({ label, text, details }) => [
    `  ${colors.bold(label.padEnd(width))}  ${text}`,
    ...details.map((detail) => `  ${"".padEnd(width)}  - ${detail}`),
  ]);
  return ["", colors.bold(FIT_TITLE), ...lines, ""];
}
