/** A table with one row of headings. It scrolls on its own. */
import type { ComponentChildren, VNode } from "preact";
import { Scrollable } from "./scrollable.tsx";

interface TableProps {
  /** The table's accessible label, which must be unique on the page. */
  readonly label: string;
  readonly head: readonly ComponentChildren[];
  /** The headings of the columns that have numbers. */
  readonly numbers?: readonly ComponentChildren[];
  readonly look?: "small" | "fits" | undefined;
  readonly caption?: string;
  /** The rows. */
  readonly children: ComponentChildren;
}

export function Table({ label, head, numbers = [], look, caption, children }: TableProps): VNode {
  return (
    <Scrollable label={label}>
      <table class={look}>
        {caption && <caption>{caption}</caption>}
        <thead>
          <tr>
            {head.map((name, column) => (
              <th key={column} class={numbers.includes(name) ? "n" : undefined}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </Scrollable>
  );
}
