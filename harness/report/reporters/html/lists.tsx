/** The lists of all pages. */
import type { ComponentChildren, VNode } from "preact";

interface ListProps {
  readonly items: readonly ComponentChildren[];
  /** The CSS class. Default: a line between the items. */
  readonly look?: "facts" | "notes" | "footnotes" | "reasons" | "";
  readonly Tag?: "ul" | "ol";
  /** The most items to show. A line below them counts the rest. */
  readonly most?: number;
}

export function List({ items, look = "facts", Tag = "ul", most = Infinity }: ListProps): VNode {
  const shown = items.slice(0, most).map((item, index) => <li key={index}>{item}</li>);
  return (
    <>
      {items.length > 0 && <Tag class={look || undefined}>{shown}</Tag>}
      {items.length > most && <p class="soft">{`and ${items.length - most} more in report.json`}</p>}
    </>
  );
}

export type NamedFacts = Readonly<Record<string, ComponentChildren>>;

/** Shows each value beside its name, and leaves out a name without a value. */
export function Facts({ facts, look = "count plain" }: { facts: NamedFacts; look?: string }): VNode {
  const given = Object.entries(facts).filter(([, value]) => value);
  return (
    <dl class={look || undefined}>
      {given.map(([name, value]) => [<dt key="name">{name}</dt>, <dd key="value">{value}</dd>])}
    </dl>
  );
}
