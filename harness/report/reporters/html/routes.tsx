/** The table of routes, with their notes. A route that failed links to its cause. */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { keyNotes, keyResponses } from "../key-lines.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { foldedRoutes } from "../route-rows.ts";
import { MARKS } from "../terminal/terminal-style.ts";

/** `isGapShown`: the page has already said what was left out. */
export function Routes({ report, isGapShown }: { report: Report; isGapShown?: boolean }): VNode | null {
  const { rows, folded } = foldedRoutes(report);
  if (rows.length === 0 && folded === undefined) return null;
  // A hundred such rows would push the first failure off the screen.
  const unreached = (report.routes ?? []).filter(({ isUnreached }) => isUnreached);
  const causes = toldCauses(report);
  const leftOut = isGapShown ? keyResponses(report) : [...keyNotes(report), ...leftOutOfRoutes(report)];
  return (
    <table id="routes">
      <thead>
        <tr>
          <th>Route</th>
          <th>A repeat</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ route, mark, text, notes }) => {
          const cause = causes.find(({ lead, others }) =>
            [lead, ...others].some((one) => (one.route?.name ?? one.operation) === route),
          );
          return (
            <tr key={route} class={mark}>
              <th scope="row" class="mono">
                <b>{MARKS[mark]}</b>
                {` ${route}`}
              </th>
              <td>
                {cause ? <a href={`#${cause.lead.id}`}>{text}</a> : text}
                {notes.map((note) => (
                  <p key={note} class="soft">{`Note: ${note}`}</p>
                ))}
              </td>
            </tr>
          );
        })}
        {folded !== undefined && (
          <tr class="skip">
            <td colSpan={2}>
              <details>
                <summary>{folded}</summary>
                <p class="mono">{unreached.map(({ route }) => route).join(", ")}</p>
              </details>
            </td>
          </tr>
        )}
      </tbody>
      {leftOut.length > 0 && (
        <tfoot>
          {leftOut.map((note) => (
            <tr key={note}>
              <td colSpan={2} class="soft">{`Note: ${note}`}</td>
            </tr>
          ))}
        </tfoot>
      )}
    </table>
  );
}
