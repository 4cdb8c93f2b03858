/** What happened in one violation, as lines of text: its trace and its logs, or else its requests. */
import type { ReportedViolation } from "../../report.ts";
import { logLines, type Paint, traceLines } from "./trace-text.ts";

/** With `width`, a trace has its short form, without the logs. */
export function violationLines(
  { trace, witnesses }: ReportedViolation,
  paint?: Paint,
  width?: number,
): readonly string[] {
  if (trace === undefined)
    return witnesses.map(
      ({ id, request, invokedAt, completedAt, outcome }) =>
        `${seconds(invokedAt)} to ${completedAt === null ? "?" : seconds(completedAt)}  ${id}  ${request}  ${outcome}`,
    );
  const logs = (width ? [] : logLines(trace)).map((line) => `  ${paint?.dim(line) ?? line}`);
  const curls = (trace.curl ?? []).map((line) => `  ${line}`);
  return [
    ...traceLines(trace, paint, width),
    ...[logs, curls].flatMap((part) => (part.length === 0 ? [] : ["", ...part])),
  ];
}

function seconds(micros: number): string {
  return `${(micros / 1_000_000).toFixed(4)} s`;
}
