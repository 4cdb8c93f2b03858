/**
 * Creates GitHub Actions annotations, which appear in a pull request. Each cause of a failure gets an annotation, and
 * so does each crash of the service, and each new route that has no test.
 */

import { failingCauses } from "../../api/failures/failing-causes.ts";
import { type SourceLine, sourceText } from "../../core/source-line.ts";
import { newRoutesIn } from "../../model/run/route-list.ts";
import type { Report } from "../../report/report.ts";
import { crashLines } from "../../report/reporters/crash-text.ts";
import { sourceOf } from "../../report/reporters/failures/failure-source.ts";
import { printable } from "../../report/reporters/printable.ts";
import { questionLines, singleQuestions } from "../../report/reporters/questions.ts";

/** GitHub shows at most this many annotations of one kind per step. */
const ANNOTATIONS_MAX = 10;

export function annotationsOf(given: Report): readonly string[] {
  const report = printable(given);
  return [...ofFailures(report), ...ofCrashes(report), ...ofNewRoutes(report)];
}

function ofFailures(report: Report): readonly string[] {
  return failingCauses(report)
    .slice(0, ANNOTATIONS_MAX)
    .map((cause) => {
      const [{ title, lead }, source = []] = [cause, sourceOf(cause)];
      const code = source.length > 1 ? `\ncode: ${sourceText(source)}` : "";
      const text = `${lead.message}${code}\nin ${lead.scenario}: ${lead.requirement}\nagain: ${lead.repeat}`;
      return `::error ${placeOf(source[0])}title=${escaped(`${report.target}: ${title}`, true)}::${escaped(text, false)}`;
    });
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
