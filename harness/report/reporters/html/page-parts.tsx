/** Parts that the pages of `bench` and `load` share. */
import type { ComponentChildren, VNode } from "preact";
import { capitalized } from "../capitalized.ts";
import { List } from "./lists.tsx";
import { Table } from "./table.tsx";

/** The most reasons to show. The rest are collapsed, so that the charts stay on the first screen. */
const REASONS_SHOWN_MAX = 3;

export function Reasons({ reasons }: { reasons: readonly string[] }): VNode | null {
  if (reasons.length === 0) return null;
  return (
    <div class="reasons">
      <List items={reasons.slice(0, REASONS_SHOWN_MAX)} look="" />
      {reasons.length > REASONS_SHOWN_MAX && (
        <details>
          <summary>{`${reasons.length - REASONS_SHOWN_MAX} more`}</summary>
          <List items={reasons.slice(REASONS_SHOWN_MAX)} look="" />
        </details>
      )}
    </div>
  );
}

interface FiguresProps {
  /** The table's accessible label, which must be unique on the page. */
  readonly label: string;
  /** The headings, and then the rows. */
  readonly table: readonly (readonly ComponentChildren[])[];
  /** The number of text columns at the left. The other columns have numbers. */
  readonly textColumns?: number;
}

/** A longer table is collapsed. A soak test can have hundreds of steps and faults. */
export const ROWS_OPEN_MAX = 30;
const COLUMNS_ON_PHONE_MAX = 5;

export function Figures({ label, table: [head = [], ...rows], textColumns = 1 }: FiguresProps): VNode | null {
  if (rows.length === 0) return null;
  const look = head.length <= COLUMNS_ON_PHONE_MAX ? "fits" : undefined;
  const table = (
    <Table label={label} head={head} numbers={head.slice(textColumns)} look={look}>
      {rows.map((row, index) => (
        <tr key={index}>
          {row.map((cell, column) => (
            <td key={column} class={column < textColumns ? undefined : "n"}>
              {cell}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
  if (rows.length <= ROWS_OPEN_MAX) return table;
  return (
    <details>
      <summary>{`Show ${rows.length} rows`}</summary>
      {table}
    </details>
  );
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

export function sentence(text: string): string {
  return `${capitalized(text)}${/[.!?]$/.test(text) ? "" : "."}`;
}

/** Formats an ISO timestamp as `2026-12-18 19:00 UTC`. */
export function dateText(iso: string): string {
  return `${iso.slice(0, 16).replace("T", " ")} UTC`;
}
