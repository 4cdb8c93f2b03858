/** The line at the top: the verdict, the target, and links to what follows. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { failureCounts, resultOf } from "../failures/known-text.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { isUnchanged } from "../selection-lines.ts";

const VERDICTS = { pass: "Passed", fail: "Failed", inconclusive: "Inconclusive", skip: "Nothing checked" };
export const SHAPES = {
  pass: "M3 7.2l2.8 2.8L11 4.5",
  fail: "M4 4l6 6M10 4l-6 6",
  inconclusive: "M7 3v5M7 10v1.4",
  skip: "M3.5 7h7",
};

export function Top({ report }: { report: Report }): VNode {
  const { target } = report;
  const result = resultOf(report);
  // A passing shard gets the neutral mark, because it does not prove that the whole run passes.
  const shard = result === "pass" ? report.shard : undefined;
  const verdict = shard || isUnchanged(report) ? "skip" : result;
  const causes = toldCauses(report);
  const [first] = causes;
  return (
    <header class="top">
      <div class="bar">
        <span class={`verdict ${verdict}`}>
          <svg viewBox="0 0 14 14" aria-hidden="true">
            <rect width={14} height={14} rx={2} />
            <path d={SHAPES[verdict]} />
          </svg>
          {shard ? `Shard ${shard.index} of ${shard.count}` : VERDICTS[verdict]}
        </span>
        <span class="name">{target}</span>
        <nav aria-label="In this report">
          {first && (
            <a href={`#${first.lead.id}`}>{report.known ? failureCounts(report) : counted(causes.length, "problem")}</a>
          )}
          {first && report.routes && <a href="#scorecard">Scorecard</a>}
          {report.objects && <a href="#states">States</a>}
          <a href="#checked">{first ? "What was tested" : "All checks"}</a>
        </nav>
      </div>
    </header>
  );
}
