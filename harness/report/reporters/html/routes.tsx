/** The scorecard with its footnotes. A route that failed links to its cause, and each cell to its trials. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { routeListLines } from "../route-list-lines.ts";
import { MEANINGS, type ScoreRow, scorecardOf, withoutScorecard } from "../scorecard.ts";
import { selectionLines } from "../selection-lines.ts";
import { MARKS } from "../terminal/terminal-style.ts";
import { CellTrials } from "./cell-trials.tsx";
import { List } from "./lists.tsx";
import { Scrollable } from "./scrollable.tsx";

/** The total number of trials shown in all cells, so that the page stays small. report.json has them all. */
const TRIALS_MAX = 5_000;

export function Routes({ report }: { report: Report }): VNode {
  const { columns, rows, folded, footnotes, legend, meanings } = scorecardOf(report);
  if (rows.length === 0 && folded === undefined)
    return <List items={[...withoutScorecard(report), ...selectionLines(report, true)].map(capitalized)} />;
  const unreached = (report.routes ?? []).filter(({ isUnreached, result }) => isUnreached && result === "skip");
  const causes = toldCauses(report);
  const causeOf = (route: string) => {
    const names = [route, ...(report.routes?.find((one) => one.route === route)?.operations ?? [])];
    return causes.find(({ lead, others }) =>
      [lead, ...others].some((one) => names.includes(one.route?.name ?? one.operation ?? "")),
    )?.lead.id;
  };
  const trialsMax = Math.ceil(
    TRIALS_MAX / rows.flatMap(({ cells }) => cells).filter(({ trials }) => trials.length > 0).length,
  );
  return (
    <div class="scorecard">
      <Scrollable label="Routes and situations">
        <table id="routes">
          <thead>
            <tr>
              <th>Route</th>
              {columns.map(({ title, meaning }) => (
                <th key={title} class="cell" title={meaning}>
                  {title}
                </th>
              ))}
              <th>A repeat</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row, index) => (
              <Route
                key={row.route}
                row={row}
                id={`route-${index + 1}`}
                cause={causeOf(row.route)}
                columns={columns.length}
                trialsMax={trialsMax}
              />
            ))}
          </tbody>
        </table>
      </Scrollable>
      {legend.length > 0 && (
        <p class="legend">
          {legend.map((one) => (
            <span key={one}>
              <b class={one}>{MARKS[one]}</b>
              {` ${meanings[one]}`}
            </span>
          ))}
          <span>Click a mark to see what was tested.</span>
        </p>
      )}
      <List items={footnotes} look="footnotes" Tag="ol" />
      <List items={[...selectionLines(report, true), ...routeListLines(report, true)].map(capitalized)} />
      {folded !== undefined && (
        <details>
          <summary>{folded}</summary>
          <p class="mono">{unreached.map(({ route }) => route).join(", ")}</p>
        </details>
      )}
    </div>
  );
}

interface RouteProps {
  readonly row: ScoreRow;
  readonly id: string;
  /** The id of the route's worst failure. */
  readonly cause: string | undefined;
  readonly columns: number;
  readonly trialsMax: number;
}

/** CSS shows a cell's trials while the URL fragment points to them (`:target`), so this needs no script. */
function Route({
  row: { route, mark, footnote, cells, repeat, text },
  id,
  cause,
  columns,
  trialsMax,
}: RouteProps): VNode {
  return (
    <>
      <tr id={id}>
        <th scope="row" class="mono">
          <b class={mark}>{MARKS[mark]}</b> {cause ? <a href={`#${cause}`}>{route}</a> : route}
          {footnote && <sup>{footnote}</sup>}
        </th>
        {cells.map((cell, index) => (
          <td key={cell.title} class="cell">
            <a
              href={`#${id}-${index + 1}`}
              aria-label={`${cell.title}: ${MEANINGS[cell.mark]}${cell.footnote ? `, footnote ${cell.footnote}` : ""}`}
            >
              <b class={cell.mark}>{MARKS[cell.mark]}</b>
              {cell.footnote && <sup>{cell.footnote}</sup>}
            </a>
          </td>
        ))}
        {cells.length > 0 ? <td class="nowrap">{repeat}</td> : <td colSpan={columns + 1}>{text}</td>}
      </tr>
      {cells.map((cell, index) => (
        <tr key={cell.title} id={`${id}-${index + 1}`} class="trials">
          <td colSpan={columns + 2}>
            <CellTrials cell={cell} rowId={id} trialsMax={trialsMax} />
          </td>
        </tr>
      ))}
    </>
  );
}
