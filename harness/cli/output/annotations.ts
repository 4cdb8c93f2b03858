/**
 * Creates GitHub Actions annotations, which appear in a pull request. Each cause of a failure gets an annotation, and
 * so does each crash of the service, each new route that has no test, and each old or fixed problem.
 */

import { failingCauses } from "../../api/failures/failing-causes.ts";
import { type SourceLine, sourceText } from "../../core/source-line.ts";
import { newRoutesIn } from "../../model/run/route-list.ts";
import type { Report } from "../../report/report.ts";
import { crashLines } from "../../report/reporters/crash-text.ts";
import { shortAdviceLines } from "../../report/reporters/failures/advice-lines.ts";
import { sourceOf } from "../../report/reporters/failures/failure-source.ts";
import { fixedLines } from "../../report/reporters/failures/known-text.ts";
import { oldProblemsIn } from "../../report/reporters/failures/old-problems.ts";
import { shownFailure } from "../../report/reporters/failures/shown-failure.ts";
import type { ToldCause } from "../../report/reporters/failures/told-causes.ts";
import { printable } from "../../report/reporters/printable.ts";
import { questionLines, singleQuestions } from "../../report/reporters/questions.ts";

/** GitHub shows at most this many annotations of one kind per step. */
const ANNOTATIONS_MAX = 10;

export function annotationsOf(given: Report): readonly string[] {
  const report = printable(given);
  return [...ofFailures(report), ...ofCrashes(report), ...ofNewRoutes(report), ...ofOldAndFixed(report)];
}

function ofFailures(report: Report): readonly string[] {
  return failingCauses(report)
    .slice(0, ANNOTATIONS_MAX)
    .map((cause) => {
      const [{ title, lead }, source = []] = [cause, sourceOf(cause)];
      const code = source.length > 1 ? `\ncode: ${sourceText(source)}` : "";
      // For a pull request, these lines say what the base does otherwise.
      const notes = report.against ? [...(lead.route?.details ?? []), ...repairsOf(cause)] : [];
      const text = `${[lead.message + code, ...notes].join("\n")}\nin ${lead.scenario}: ${lead.requirement}\nagain: ${lead.repeat}`;
      return `::error ${placeOf(source[0])}title=${escaped(`${report.target}: ${title}`, true)}::${escaped(text, false)}`;
    });
}

function repairsOf(cause: ToldCause): readonly string[] {
  return shortAdviceLines(shownFailure(cause)).map(([label, text]) => `${label}: ${text}`);
}

/** Notices, because neither blocks the pull request. The CI job's summary lists those beyond GitHub's limit. */
function ofOldAndFixed(report: Report): readonly string[] {
  const notice = (word: string, text: string, code?: SourceLine): string =>
    `::notice ${placeOf(code)}title=${escaped(`${report.target}: ${word}`, true)}::${escaped(`${word}: ${text}`, false)}`;
  return [
    ...fixedLines(report).map((text) => notice("fixed", text)),
    ...oldProblemsIn(report).map(({ headline, code }) => notice("old", headline, code)),
  ].slice(0, ANNOTATIONS_MAX);
}

function ofCrashes({ crashes = [], target }: Report): readonly string[] {
  const title = escaped(`${target}: the service crashed`, true);
  return crashes.map((one) => `::warning title=${title}::${escaped(crashLines(one).join("\n"), false)}`);
}

/** Creates a warning for each new route without a test, up to GitHub's limit. The CI job's summary lists the rest. */
function ofNewRoutes({ routeList, target, weakEvidence }: Report): readonly string[] {
  const questions = singleQuestions(weakEvidence);
  return newRoutesIn(routeList)
    .slice(0, ANNOTATIONS_MAX)
    .map(({ route, code }) => {
      const text = questions.filter(({ name }) => name === route).flatMap((one) => questionLines(one));
      const title = escaped(`${target}: no test sends ${route}`, true);
      return `::warning ${placeOf(code)}title=${title}::${escaped(text.join("\n"), false)}`;
    });
}

function placeOf(code: SourceLine | undefined): string {
  return code ? `file=${escaped(code.file, true)},line=${code.line},` : "";
}

/** https://docs.github.com/actions/reference/workflow-commands-for-github-actions */
function escaped(text: string, isProperty: boolean): string {
  const clean = text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
  return isProperty ? clean.replaceAll(":", "%3A").replaceAll(",", "%2C") : clean;
}
