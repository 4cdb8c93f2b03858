/** On GitHub, each cause of a failure becomes an annotation, which pull requests show. */
import { failingCauses } from "../../api/failing-causes.ts";
import type { Report } from "../../report/report.ts";
import { printable } from "../../report/reporters/printable.ts";

/** GitHub shows no more of one kind in a step. */
const ANNOTATIONS_MAX = 10;

export function annotationsOf(given: Report): readonly string[] {
  const report = printable(given);
  return failingCauses(report)
    .slice(0, ANNOTATIONS_MAX)
    .map(({ title, lead }) => {
      const text = `${lead.message}\nin ${lead.scenario}: ${lead.requirement}\nagain: ${lead.repeat}`;
      return `::error title=${escaped(`${report.target}: ${title}`, true)}::${escaped(text, false)}`;
    });
}

/** https://docs.github.com/actions/reference/workflow-commands-for-github-actions */
function escaped(text: string, isProperty: boolean): string {
  const clean = text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
  return isProperty ? clean.replaceAll(":", "%3A").replaceAll(",", "%2C") : clean;
}
