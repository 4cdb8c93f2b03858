/** On GitHub, each cause of a failure becomes an annotation, which pull requests show. */

import { failingCauses } from "../../api/failures/failing-causes.ts";
import { sourceText } from "../../core/source-line.ts";
import type { Report } from "../../report/report.ts";
import { sourceOf } from "../../report/reporters/failures/failure-source.ts";
import { printable } from "../../report/reporters/printable.ts";

/** GitHub shows at most this many annotations of one kind per step. */
const ANNOTATIONS_MAX = 10;

export function annotationsOf(given: Report): readonly string[] {
  const report = printable(given);
  return failingCauses(report)
    .slice(0, ANNOTATIONS_MAX)
    .map((cause) => {
      const [{ title, lead }, source = []] = [cause, sourceOf(cause)];
      const place = source[0] ? `file=${escaped(source[0].file, true)},line=${source[0].line},` : "";
      const code = source.length > 1 ? `\ncode: ${sourceText(source)}` : "";
      const text = `${lead.message}${code}\nin ${lead.scenario}: ${lead.requirement}\nagain: ${lead.repeat}`;
      return `::error ${place}title=${escaped(`${report.target}: ${title}`, true)}::${escaped(text, false)}`;
    });
}

/** https://docs.github.com/actions/reference/workflow-commands-for-github-actions */
function escaped(text: string, isProperty: boolean): string {
  const clean = text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
  return isProperty ? clean.replaceAll(":", "%3A").replaceAll(",", "%2C") : clean;
}
