/** The trace of a failure: one row for each step, beside a bar for each request that is in flight. */

import type { VNode } from "preact";
import { lineText, sourceText } from "../../../../core/source-line.ts";
import type { ReportedTrace, TraceRow } from "../../../reported-trace.ts";
import { foldText, makerOf, type NumberedRow, rowGroups, shortText } from "../../failures/trace-text.ts";

/** More bars would leave too little room for the text. */
const BARS_MAX = 6;

/** A vertical bar that shows when a request was in flight, from its first row number to its last. */
interface Bar {
  readonly label: string;
  readonly from: number;
  readonly to: number;
}

export function TraceView({ trace }: { trace: ReportedTrace }): VNode {
  const bars = barsOf(trace.rows);
  return (
    <figure>
      <ol class="trace">
        {rowGroups(trace).map((group) =>
          Array.isArray(group) ? (
            <Fold key={group[0]?.number} rows={group} bars={bars} />
          ) : (
            <Row key={group.number} row={group} bars={bars} />
          ),
        )}
      </ol>
      {trace.omissions.length > 0 && <figcaption class="soft">{trace.omissions.join(" ")}</figcaption>}
    </figure>
  );
}

export function Logs({ trace: { logs } }: { trace: ReportedTrace }): VNode {
  return (
    <>
      {logs.map(({ process, lines, omitted, file }) => (
        <details key={process} open>
          <summary>{`What ${process} logged meanwhile`}</summary>
          <pre class="code log">{lines.join("\n")}</pre>
          {omitted > 0 && <p class="soft">{`${omitted} more in ${file}`}</p>}
        </details>
      ))}
    </>
  );
}

function barsOf(rows: readonly TraceRow[]): readonly Bar[] {
  const bars = rows.flatMap(({ kind, by: label }, index) => {
    const end = rows.findIndex((row) => row.kind === "response" && row.by === label);
    return kind === "request" ? { label, from: index + 1, to: end + 1 } : [];
  });
  return bars.slice(0, BARS_MAX);
}

function Row({ row, bars }: { row: NumberedRow; bars: readonly Bar[] }): VNode {
  const { kind, number, text, result, mark, notes = [], atMs } = row;
  const shown = shortText(row);
  return (
    <li
      class={`row ${kind}-row${mark !== undefined ? " marked" : kind === "statement" && notes.length > 0 ? " noted" : ""}`}
    >
      <span class="number">{number}</span>
      <Bars bars={bars} number={number} by={row.by} />
      <span class="by">{makerOf(row)}</span>
      <div class="what">
        <samp
          class="text"
          title={shown === text ? undefined : text}
        >{`${kind === "request" ? "→ " : kind === "response" ? "← " : ""}${shown}`}</samp>
        {result !== undefined && (
          <samp class="result">
            {kind === "request" || kind === "response" ? ` ${result}` : ` ${unbroken(`→ ${result}`)}`}
          </samp>
        )}
        {row.source?.[0] && (
          <span class="result" title={sourceText(row.source)}>{` · ${lineText(row.source[0])}`}</span>
        )}
        {mark !== undefined && <strong class="why">{`✗ ${mark}`}</strong>}
        {notes.map((note) => (
          <span key={note} class="remark">
            {note}
          </span>
        ))}
      </div>
      <span class="time">{atMs === undefined ? "" : timeText(atMs)}</span>
    </li>
  );
}

function Fold({ rows, bars }: { rows: readonly NumberedRow[]; bars: readonly Bar[] }): VNode {
  return (
    <li>
      <details>
        <summary class="row">
          <span class="number">…</span>
          <Bars bars={bars} number={rows[0]?.number ?? 0} by="" />
          <span class="by" />
          <span class="what">{foldText(rows)}</span>
        </summary>
        <ol>
          {rows.map((row) => (
            <Row key={row.number} row={row} bars={bars} />
          ))}
        </ol>
      </details>
    </li>
  );
}

/** Draws one row's section of the request bars. The bar of the request that executed the step gets a dot. */
function Bars({ bars, number, by }: { bars: readonly Bar[]; number: number; by: string }): VNode {
  return (
    <span class="bars" aria-hidden="true">
      {bars.map(({ label, from, to }) => {
        const part = number === from ? "begins" : number === to ? "ends" : number > from && number < to ? "runs" : "";
        return <i key={label} class={`${part}${by === label ? " acts" : ""}`.trim() || undefined} />;
      })}
    </span>
  );
}

/** Uses non-breaking spaces in a result such as `→ 2 rows`, so that it stays on one line. */
function unbroken(result: string): string {
  return /^→ \w+ rows?$/.test(result) ? result.replaceAll(" ", "\u00a0") : result;
}

function timeText(ms: number): string {
  return Math.abs(ms) < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}
