/**
 * Renders a judged run in every report format, parses the output, and lists where the formats disagree. It takes the
 * violations from the judgement, and not from the summary that the formats share.
 */

import { reportOf } from "../../api/reports/run-report.ts";
import { clientGuide } from "../../clients/report/client-guide.ts";
import { exitCodeOf } from "../../core/exit.ts";
import { strict } from "../../model/contracts/strict.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { HARM_IDS, type Harm } from "../../model/target/harm.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import { columnOf } from "../../operations/report/matrix-column.ts";
import { type Report, reportSchema } from "../../report/report.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { junitReport } from "../../report/reporters/junit.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { isQuestion } from "../../report/reporters/questions.ts";
import { shownChoices } from "../../report/reporters/repeat-table.ts";
import { terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";

const LABELS = {
  twice: "duplicate effects",
  lost: "lost effects",
  "wrong-answer": "wrong responses",
  stuck: "stuck retries",
  "fails-for-good": "permanent failures",
  promises: "broken promises",
};
const MARKDOWN_MARKS: Readonly<Record<string, string>> = { "✅": "✓", "❌": "✗", "❔": "?", "➖": "–", "⚠️": "!" };
const PLAIN = { color: false, callerHeaders: {} };

type Views = Readonly<Record<"brief" | "verbose" | "markdown" | "html" | "junit", string>>;
/** One consistency check: its description, and whether it passed. */
type Claim = readonly [text: string, holds: boolean];

export function disagreementsIn(judgement: Judgement): readonly string[] {
  const report = reportSchema.parse(JSON.parse(JSON.stringify(reportOf(judgement))));
  const views: Views = {
    brief: briefReport(report, PLAIN),
    verbose: terminalReport(report, PLAIN),
    markdown: markdownReport(report),
    html: htmlReport(report, excerptsOf(judgement, report)),
    junit: junitReport(report),
  };
  const claims = [
    ...ofExitCode(report, views),
    ...ofScorecard(report),
    ...ofFormats(views),
    ...HARM_IDS.flatMap((harm) => ofHarm(harm, judgement, report, views)),
    ...ofKeys(judgement, views),
    ...ofGuide(judgement, report, views),
    ...ofQuestions(report, views),
  ];
  return claims.flatMap(([text, holds]) => (holds ? [] : text));
}

function markIn(text: string, label: string): string | undefined {
  return new RegExp(`(?:^  |nowrap">)([✓✗?–!]) ${label}`, "m").exec(text)?.[1];
}

function isFound({ scenarios }: Judgement, harm: Harm): boolean {
  return scenarios
    .flatMap(({ checks }) => checks)
    .flatMap(({ verdict, limited }) => [
      ...(verdict.result === "fail" ? verdict.violations : []),
      ...limited.map(({ violation }) => violation),
    ])
    .some((violation) => violation.harm === harm);
}

function ofExitCode({ verdict }: Report, { verbose, junit }: Views): readonly Claim[] {
  const code = exitCodeOf(verdict);
  const hasCross = Object.values(LABELS).some((label) => markIn(verbose, label) === "✗");
  return [
    ["the summary has a cross exactly if the exit code is 1", hasCross === (code === 1)],
    ["JUnit has a failure exactly if the exit code is 1", junit.includes("<failure") === (code === 1)],
    ["JUnit has an error with exit code 3, and none with 0", code === 1 || junit.includes("<error") === (code === 3)],
  ];
}

function ofScorecard({ verdict, routes = [] }: Report): readonly Claim[] {
  const cells = routes.flatMap((one) => one.cells ?? []);
  const has = (state: string): boolean => cells.some((one) => one.state === state);
  const ticks = cells.filter(({ state }) => state === "pass");
  return [
    ["a cell fails only if the run does", !has("fail") || verdict === "fail"],
    ["a pass has no undecided cell", !has("undecided") || verdict !== "pass"],
    ["each tick has a right trial", ticks.every(({ trials }) => trials.some(({ result }) => result === "right"))],
  ];
}

function ofFormats({ brief, verbose, markdown, html, junit }: Views): readonly Claim[] {
  return Object.values(LABELS).flatMap((label): readonly Claim[] => {
    const mark = markIn(verbose, label);
    const inMarkdown = MARKDOWN_MARKS[new RegExp(`^\\| (\\S+) ${label} `, "m").exec(markdown)?.[1] ?? ""];
    const inJunit = new RegExp(`name="no ${label}"[^>]*>\\s*<(failure|error|skipped)`).exec(junit)?.[1];
    const junitMarks = inJunit === undefined ? ["✓", "!", undefined] : inJunit === "failure" ? ["✗"] : ["?", "–"];
    return [
      [`the short report agrees on ${label}`, (markIn(brief, label) ?? mark) === mark],
      [`HTML agrees on ${label}`, markIn(html, label) === mark],
      [`Markdown agrees on ${label}`, inMarkdown === mark],
      [`JUnit agrees on ${label}`, junitMarks.includes(mark)],
    ];
  });
}

function ofHarm(harm: Harm, judgement: Judgement, report: Report, { verbose }: Views): readonly Claim[] {
  const label = LABELS[harm];
  const mark = markIn(verbose, label);
  const isOpen = report.weakEvidence?.some(({ name, harms }) => name !== undefined && harms?.includes(harm));
  const isBlind = (harm === "twice" || harm === "lost") && verbose.includes("judged responses only");
  const cell = columnOf({ name: "run", versions: {}, judgement, report }).cells[harm]?.state;
  const isSaid = new RegExp(`^  . ${label} .*found in`, "m").test(verbose);
  return [
    [`the summary finds ${label} exactly if a violation has that harm`, isSaid === isFound(judgement, harm)],
    [`${label} have no tick if they were found`, !isSaid || mark !== "✓"],
    [`${label} have no tick if no effect was watched`, !isBlind || mark !== "✓"],
    [`${label} have a question mark or a cross while a question is open`, !isOpen || mark === "?" || mark === "✗"],
    [`the matrix agrees on ${label}`, (cell === "broken") === (mark === "✗") && (cell !== "held" || mark === "✓")],
  ];
}

function ofKeys(judgement: Judgement, { verbose, html }: Views): readonly Claim[] {
  const [, line, duplicated, lost] = /^keys: (.*?(\d+) duplicated, (\d+) lost.*)$/m.exec(verbose) ?? [];
  if (line === undefined) return [];
  return [
    ["HTML has the keys of the terminal", html.includes(line)],
    ["keys: counts duplicates exactly if they were found", Number(duplicated) > 0 === isFound(judgement, "twice")],
    ["keys: counts losses only if they were found", Number(lost) === 0 || isFound(judgement, "lost")],
    // Add both counts, because the report counts a key with a lost and a duplicate effect only as duplicated.
    ["keys: counts the losses that were found", !isFound(judgement, "lost") || Number(lost) + Number(duplicated) > 0],
  ];
}

function ofGuide({ history }: Judgement, report: Report, { verbose }: Views): readonly Claim[] {
  // The retry guide verifies this promise only if `duplicates-at-once` passed. Test histories lack it, so add it.
  const scenarios = [...report.scenarios, { id: "duplicates-at-once", verdict: "pass" as const }];
  const guide = clientGuide({ name: "run", operations: {} }, history.run?.contract ?? strict, { ...report, scenarios });
  const [, said] = /A retry never executes the operation again\.(?: (.))?/.exec(guide) ?? [];
  const mark = markIn(verbose, LABELS.twice);
  return [
    ["the retry guide verifies that no retry executes again only under a tick", said !== "✓" || mark === "✓"],
    ["the retry guide has a cross for duplicates that were found", (mark !== "✗" && mark !== "!") || said === "✗"],
    ["the retry guide has no cross for duplicates under a tick", mark !== "✓" || said !== "✗"],
  ];
}

function ofQuestions({ weakEvidence = [] }: Report, views: Views): readonly Claim[] {
  // Compare only letters and digits, because each format escapes different characters.
  const lettersOf = (text: string): string => text.replaceAll(/&\w+;|[^\p{L}\d&]/gu, "").replaceAll("&", "");
  const texts = weakEvidence
    .filter(isQuestion)
    .flatMap((one) => [one.message, ...shownChoices(one).map(({ line }) => line)]);
  return Object.entries(texts.length === 0 ? {} : views).map(([format, view]): Claim => {
    const shown = lettersOf(view);
    return [`${format} has every question in full`, texts.every((text) => shown.includes(lettersOf(text)))];
  });
}
