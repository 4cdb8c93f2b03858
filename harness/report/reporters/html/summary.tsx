/** The result for each harm, the keys, and the open questions, as the terminal prints them. */

import type { VNode } from "preact";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { countsLabel, countsText } from "../reconciled-keys.ts";
import { resumeText } from "../resume-text.ts";
import { summaryRows } from "../summary-rows.ts";
import { MARKS } from "../terminal/terminal-style.ts";
import { List } from "./lists.tsx";

export function Summary({ report }: { report: Report }): VNode | null {
  const rows = summaryRows(report);
  if (rows.length === 0) return null;
  return (
    <>
      <table id="summary" class="small">
        <tbody>
          {rows.map(({ id, state, label, text }) => (
            <tr key={id}>
              <th scope="row" class="nowrap">{`${MARKS[state]} ${label}`}</th>
              <td class={state}>{text}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {report.reconciliation.reason === null && (
        <p class="after">{`${isJourneyRun(report) ? "" : `${capitalized(countsLabel(report))}: `}${countsText(report)}.`}</p>
      )}
    </>
  );
}

/** Why the run as a whole is not decided, or did not reach its end. */
export function Reasons({ report }: { report: Report }): VNode {
  const { reasons, resume } = report;
  const resuming = resume ? [[`${resumeText(report)} `, <code key="command">{resume}</code>]] : [];
  return <List items={[...reasons, ...resuming]} look="reasons" />;
}
