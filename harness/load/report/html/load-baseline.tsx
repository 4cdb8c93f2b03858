/** The section of load.html with the change from an earlier load. */
import type { VNode } from "preact";
import { Figures, sentence } from "../../../report/reporters/html/page-parts.tsx";
import { baselineTitle, changeTable, warningLines } from "../baseline-lines.ts";
import type { LoadReport } from "../load-report.ts";

export function LoadBaseline({ report: { baseline } }: { readonly report: LoadReport }): VNode | null {
  if (baseline === undefined) return null;
  const [[, ...figures] = [], ...rows] = changeTable(baseline);
  return (
    <section id="baseline">
      <h2>Baseline</h2>
      <p>{sentence(baselineTitle(baseline))}</p>
      {warningLines(baseline).map((line) => (
        <p key={line} class="warn">
          {sentence(line)}
        </p>
      ))}
      <Figures label="Baseline" table={[["load", ...figures], ...rows]} />
    </section>
  );
}
