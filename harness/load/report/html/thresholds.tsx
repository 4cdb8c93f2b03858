/** The section on thresholds, in the pages of `load` and `bench`. */
import type { ComponentChildren, VNode } from "preact";
import { Figures } from "../../../report/reporters/html/page-parts.tsx";
import type { LoadReport } from "../load-report.ts";

const MARKS = { met: ["held", "✓ met"], missed: ["warn", "✗ missed"], unknown: ["soft", "? unknown"] } as const;

/** Only the thresholds of a bench name their target. */
type Threshold = LoadReport["thresholds"][number] & { readonly target?: string };

export function Thresholds({
  all,
  children,
}: {
  all: readonly Threshold[];
  children?: ComponentChildren;
}): VNode | null {
  if (all.length === 0) return null;
  const head = ["result", "threshold", ...(all[0]?.target === undefined ? [] : ["target"]), "found"];
  const rows = all.map(({ text, target, result, reason }) => [
    <strong key="result" class={`nowrap ${MARKS[result][0]}`}>
      {MARKS[result][1]}
    </strong>,
    <code key="text">{text}</code>,
    ...(target === undefined ? [] : [target]),
    reason,
  ]);
  return (
    <section id="thresholds">
      <h2>Thresholds</h2>
      {children}
      <Figures label="Thresholds" table={[head, ...rows]} textColumns={head.length} />
    </section>
  );
}
