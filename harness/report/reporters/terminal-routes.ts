/** The table of routes for the terminal, and the few lines that follow it in a run of journeys. */
import { counted } from "../../core/counted.ts";
import type { Report } from "../report.ts";
import { fewNames } from "./few-names.ts";
import { knownLines } from "./known-text.ts";
import { isUnproved } from "./proof-table.ts";
import { remarksOf, remarkText } from "./remarks.ts";
import { notesOfRoutes, routeCounts, routeRows } from "./route-rows.ts";
import { summaryRows } from "./summary-rows.ts";
import { limitLines } from "./terminal-cause.ts";
import { type Colors, mark } from "./terminal-style.ts";
import { openQuestionLines } from "./terminal-summary.ts";
import { sentence } from "./told-causes.ts";
import { watchedText } from "./watched-text.ts";

/** One long path must not push the other rows off the screen. */
const PATH_CHARACTERS_MAX = 48;

/** With the title, the heading, the counts, the page, and the verdict, a pass has ten lines beside its routes. */
const REMARK_LINES_MAX = 5;

export function routeLines(report: Report, colors: Colors): readonly string[] {
  const rows = routeRows(report);
  if (rows.length === 0) return [];
  const methods = Math.max(...rows.map(({ method }) => method.length));
  const paths = Math.min(PATH_CHARACTERS_MAX, Math.max(...rows.map(({ path }) => path.length)));
  return [
    colors.dim(`    ${"route".padEnd(methods + 1 + paths)}  a repeat`),
    ...rows.map(
      (row) => `  ${mark(row.mark, colors)} ${row.method.padEnd(methods)} ${row.path.padEnd(paths)}  ${row.text}`,
    ),
  ];
}

export function journeyLines(report: Report, colors: Colors): readonly string[] {
  const trials = report.invariants.reduce((sum, { checked }) => sum + checked, 0);
  const unproved = [...new Set(report.proof?.filter(isUnproved).map(({ name }) => name))];
  const noted = (note: string): string => `${colors.yellow("note:")} ${note}`;
  const lists = [
    [
      ...(report.verdict === "pass" ? summaryRows(report) : []).flatMap(({ state, label, text }) =>
        state === "skip" ? `${label}: ${text}` : [],
      ),
      ...(unproved.length > 0 ? [`partly checked: a wrong write to ${fewNames(unproved)} may go unnoticed`] : []),
    ],
    report.notes.map(noted),
    remarksOf(report)
      .filter(({ kind }) => kind !== "detail")
      .map(remarkText),
    notesOfRoutes(report).map(noted),
  ];
  return [
    `${routeCounts(report)}. ${sentence(watchedText(report))}${trials > 0 ? ` (${counted(trials, "trial")})` : ""}`,
    ...fewOf(lists, colors),
    ...limitLines(report, colors),
    ...openQuestionLines(report, colors),
    ...knownLines(report),
    ...obstacleLines(report).map(colors.yellow),
  ];
}

/** Without a failure, the reason of the verdict has them. The table names the routes that a run has not finished. */
export function obstacleLines({ verdict, routes = [], ending, scenarios }: Report): readonly string[] {
  if (scenarios.some(({ id, skipKind }) => id.endsWith("journey") && skipKind === "no-time"))
    return [
      "--budget ended the run before each route had all its trials. Give it more time, or use --route or --shard",
    ];
  if (verdict !== "fail" || ending !== "done" || scenarios.some(({ skipKind }) => skipKind === "bail")) return [];
  return [...new Set(routes.flatMap(({ obstacles = [] }) => obstacles))].map((one) => `inconclusive: ${one}`);
}

/** The lists take turns, so that each keeps its first line. */
function fewOf(lists: readonly (readonly string[])[], colors: Colors): readonly string[] {
  const all = lists.flatMap((lines) => lines.map((line, turn) => ({ line, turn })));
  const kept = all.toSorted((one, other) => one.turn - other.turn).slice(0, REMARK_LINES_MAX);
  const lines = all.filter((one) => kept.includes(one)).map(({ line }) => line);
  const more = all.length - lines.length;
  return more === 0 ? lines : lines.with(-1, `${lines.at(-1)}  ${colors.dim(`(and ${more} more: --verbose)`)}`);
}
