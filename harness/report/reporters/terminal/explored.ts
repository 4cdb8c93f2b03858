/** The report of `explore` for the terminal: how many interleavings were run, and what failed. */

import pc from "picocolors";
import { exitCodeOf } from "../../../core/exit.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { caseText, type Explored, scenariosRunText } from "../failures/interleaving-text.ts";
import { resultOf } from "../failures/known-text.ts";
import { gapsOf } from "../gaps/gaps.ts";
import { printable } from "../printable.ts";
import { proofOfRun } from "../proof-table.ts";
import { remarksOf, remarkText } from "../remarks.ts";
import { lastLine, timeText, type Waited } from "./last-line.ts";
import { briefProofLines } from "./proof-terminal.ts";
import { failures, type TerminalOptions } from "./terminal.ts";
import { inconclusiveReason, openQuestionLines, reasonLine } from "./terminal-summary.ts";

export function exploredReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const orders = report.orders ?? [];
  const { exitCode = exitCodeOf(resultOf(report)) } = options;
  const head = [
    colors.bold(`idemproof explore ${report.target}`),
    ...report.notes.map((note) => colors.yellow(`note: ${note}`)),
  ];
  // If all scenarios were skipped, shows only the first reason, because an unusable store proxy affects them all.
  const [why] = report.scenarios.every(({ verdict }) => verdict === "skip") ? (report.scenarios[0]?.reasons ?? []) : [];
  if (why !== undefined)
    return `${[...head, lastLine(report, exitCode, `no interleaving was run: ${why}`, colors)].join("\n")}\n`;
  const lines = [
    ...head,
    "",
    ...report.scenarios.flatMap(({ id, title, verdict, reasons }) => {
      const ran = orders.filter(({ scenario }) => scenario === id);
      return [
        colors.bold(title),
        ...(verdict === "skip" || verdict === "inconclusive" ? reasons.map((reason) => `  ${reason}`) : []),
        ...ran.filter((one) => !isLeftOut(one)).map((one) => `  ${scenariosRunText(one)}`),
        ...leftOut(ran),
        "",
      ];
    }),
    ...failures(report, options, colors),
    ...briefProofLines(proofOfRun(report), colors),
    ...openQuestionLines(report, colors),
    ...remarksOf(report)
      .filter(({ kind }) => kind !== "detail")
      .map(remarkText),
    ...[...report.reasons, ...inconclusiveReason(report, report.verdict, gapsOf(report).inconclusive)].map((reason) =>
      colors.yellow(reasonLine(reason, report.verdict)),
    ),
    lastLine(report, exitCode, figuresOf(report, options), colors),
  ];
  return `${lines.join("\n")}\n`;
}

function isLeftOut({ played, reason }: Explored): boolean {
  return played === 0 && reason === undefined;
}

function leftOut(orders: readonly Explored[]): string[] {
  const cases = orders.filter(isLeftOut).map(caseText);
  return cases.length === 0 ? [] : [`  not started: ${cases.join("; ")}`];
}

function figuresOf(report: Report, waited: Waited): string {
  const { orders = [] } = report;
  const ran = orders.reduce((sum, one) => sum + one.played, 0);
  const left = orders.reduce((sum, one) => sum + one.left, 0);
  return `${counted(ran, "interleaving")} run${left === 0 ? "" : `, ${left.toLocaleString("en-US")} left`} in ${timeText(report, waited)}`;
}
