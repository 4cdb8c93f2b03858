/** Parts that the pages of `bench` and `load` share. */
import type { ComponentChildren, VNode } from "preact";
import { capitalized } from "../capitalized.ts";
import { Scrollable } from "./scrollable.tsx";
import { SHAPES } from "./top.tsx";

const RESULTS = {
  pass: { words: "Passed", shape: SHAPES.pass },
  fail: { words: "Failed", shape: SHAPES.fail },
  missed: { words: "Limit missed", shape: SHAPES.fail },
  inconclusive: { words: "Inconclusive", shape: SHAPES.inconclusive },
  interrupted: { words: "Interrupted", shape: SHAPES.skip },
  shard: { words: "No violation in this shard", shape: SHAPES.skip },
};

interface TopProps {
  readonly result: keyof typeof RESULTS;
  readonly name: string;
  readonly kind: string;
  /** The text of each link, by the id of its section. */
  readonly links: Readonly<Record<string, string | false>>;
}

export function ResultTop({ result, name, kind, links }: TopProps): VNode {
  return (
    <header class="top">
      <div class="bar">
        <span class={`verdict ${result}`}>
          <svg viewBox="0 0 14 14" aria-hidden="true">
            <rect width={14} height={14} rx={2} />
            <path d={RESULTS[result].shape} />
          </svg>
          {RESULTS[result].words}
        </span>
        <span class="name">
          {name} <span>{kind}</span>
        </span>
        <nav aria-label="In this report">
          {Object.entries(links).map(([id, text]) => text !== false && <a href={`#${id}`}>{text}</a>)}
        </nav>
      </div>
    </header>
  );
}

/** The most reasons to show. The rest are collapsed, so that the charts stay on the first screen. */
const REASONS_SHOWN_MAX = 3;

export function Reasons({ reasons }: { reasons: readonly string[] }): VNode | null {
  if (reasons.length === 0) return null;
  const items = reasons.map((reason) => <li key={reason}>{reason}</li>);
  return (
    <div class="reasons">
      <ul>{items.slice(0, REASONS_SHOWN_MAX)}</ul>
      {items.length > REASONS_SHOWN_MAX && (
        <details>
          <summary>{`${items.length - REASONS_SHOWN_MAX} more`}</summary>
          <ul>{items.slice(REASONS_SHOWN_MAX)}</ul>
        </details>
      )}
    </div>
  );
}

export function Notes({ notes }: { notes: readonly string[] }): VNode | null {
  if (notes.length === 0) return null;
  return (
    <ul class="notes">
      {notes.map((note) => (
        <li key={note}>{note}</li>
      ))}
    </ul>
  );
}

interface TableProps {
  /** The table's accessible label, which must be unique on the page. */
  readonly label: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly ComponentChildren[])[];
  /** The number of text columns at the left. The other columns have numbers. */
  readonly textColumns?: number;
}

/** A longer table is collapsed. A soak test can have hundreds of steps and faults. */
export const ROWS_OPEN_MAX = 30;

export function Figures(props: TableProps): VNode | null {
  if (props.rows.length === 0) return null;
  if (props.rows.length <= ROWS_OPEN_MAX) return <Table {...props} />;
  return (
    <details>
      <summary>{`Show ${props.rows.length} rows`}</summary>
      <Table {...props} />
    </details>
  );
}

const COLUMNS_ON_PHONE_MAX = 5;

function Table({ label, head, rows, textColumns = 1 }: TableProps): VNode {
  const classOf = (column: number): string | undefined => (column < textColumns ? undefined : "n");
  return (
    <Scrollable label={label}>
      <table class={head.length <= COLUMNS_ON_PHONE_MAX ? "fits" : undefined}>
        <thead>
          <tr>
            {head.map((name, column) => (
              <th key={name} class={classOf(column)}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={index}>
              {row.map((cell, column) => (
                <td key={column} class={classOf(column)}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scrollable>
  );
}

const MARKS = { met: ["held", "✓ met"], missed: ["warn", "✗ missed"], unknown: ["soft", "? unknown"] } as const;

export function ThresholdMark({ result }: { result: keyof typeof MARKS }): VNode {
  const [tone, words] = MARKS[result];
  return <strong class={`nowrap ${tone}`}>{words}</strong>;
}

export function Command({ id, title, command }: { id: string; title: string; command: string }): VNode {
  return (
    <div class="command">
      <h3>
        {title}
        <button type="button" data-copy={id} hidden>
          Copy
        </button>
      </h3>
      <pre class="code" id={id}>
        {command}
      </pre>
    </div>
  );
}

export function Facts({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }): VNode {
  return (
    <>
      {Object.entries(facts).map(
        ([name, value]) =>
          value && (
            <>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </>
          ),
      )}
    </>
  );
}

export function sentence(text: string): string {
  return `${capitalized(text)}${/[.!?]$/.test(text) ? "" : "."}`;
}

/** Formats an ISO timestamp as `2026-12-18 19:00 UTC`. */
export function dateText(iso: string): string {
  return `${iso.slice(0, 16).replace("T", " ")} UTC`;
}
