/** Converts a report to the result and message of the Vitest matcher `toBeIdempotent`. */
import { join } from "node:path";
import { limitText } from "../report/reporters/failures/told-causes.ts";
import { printable } from "../report/reporters/printable.ts";
import { failingCauses } from "./failures/failing-causes.ts";
import type { Report, RunOptions } from "./public-types.ts";

/** The most reasons in the message. The report has the rest. */
const REASONS_MAX = 5;

export function matcherResult(
  whole: Report,
  { failOnLimits = false }: RunOptions,
  isNot: boolean,
): { readonly pass: boolean; readonly message: () => string } {
  const report = printable(whole);
  const parts = [report, ...[report.deliveries, report.related, report.journeys].flatMap((part) => part ?? [])];
  const told = (pass: boolean, but: string, lines: readonly string[]) => ({
    pass,
    message: () =>
      [`expected ${report.target} ${isNot ? "not " : ""}to be idempotent, but ${but}`, ...lines].join("\n  "),
  });
  if (report.passed) return told(true, "it passed", [pageLine(report)]);
  if ((report.known?.result ?? report.verdict) === "fail") {
    const found = [
      ...parts.map((part, index) => causeLines(part, report.whole?.parts[index]?.name)),
      ...parts.map(unlistedLines),
      ...(failOnLimits ? parts.map(limitLines) : []),
    ];
    return told(false, "it failed", [...(found.find((lines) => lines !== null) ?? []), pageLine(report)]);
  }
  // An inconclusive run must fail the test, with or without `.not`. Vitest does that if `pass` equals `isNot`.
  const reasons = [...new Set(parts.flatMap(reasonsOf))].slice(0, REASONS_MAX);
  return told(isNot, "the run was inconclusive", [...reasons, pageLine(report)]);
}

function causeLines(report: Report, part: string | undefined): readonly string[] | null {
  const [cause] = failingCauses(report);
  if (cause === undefined) return null;
  const { title, lead } = cause;
  return [
    `${part === undefined ? "" : `[${part}] `}${title} (${lead.invariant} in ${lead.scenario})`,
    lead.message,
    `expected  ${lead.expected}`,
    `actual    ${lead.actual}`,
    ...(lead.advice ? [`repair    ${lead.advice.title}`, `how       ${lead.advice.text}`] : []),
    `rerun     ${lead.repeat}`,
  ];
}

/**
 * Names a new defect that has no listed violation. A report lists only the first violations of an invariant, and these
 * may all be known.
 */
function unlistedLines(report: Report): readonly string[] | null {
  const [defect] = report.known?.new ?? [];
  return defect === undefined ? null : [`New: ${defect.invariant} in ${defect.scenario}`];
}

function limitLines(report: Report): readonly string[] | null {
  const [limit] = report.limits ?? [];
  return limit === undefined ? null : [`A documented limit: ${limitText(limit)}`, limit.message];
}

/** Lists why the run is inconclusive. Mentions skipped scenarios only if all scenarios were skipped. */
function reasonsOf({ reasons, scenarios }: Report): readonly string[] {
  const isAllSkipped = scenarios.every(({ verdict }) => verdict === "skip");
  const open = scenarios.filter(({ verdict }) => isAllSkipped || verdict === "inconclusive");
  return [...reasons, ...open.flatMap((one) => one.reasons.map((reason) => `${one.id}: ${reason}`))];
}

function pageLine({ reportDir }: Report): string {
  return `report    ${join(reportDir, "report.html")}`;
}
