/** The limits of a run: its warnings, what it could not check, and what does not apply. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { gapsBesideScorecard, obstaclesBesideScorecard, openBesideScorecard } from "../gaps/open-scenarios.ts";
import { skipCountLines } from "../gaps/skip-counts.ts";
import { partsLines } from "../parts-text.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { notesOfRoutes } from "../route-rows.ts";
import { scorecardOf } from "../scorecard.ts";
import { List } from "./lists.tsx";

/** `gaps` are additional gaps, which are listed first. */
export function Coverage({ report, gaps = [] }: { report: Report; gaps?: readonly string[] }): VNode {
  const { steps, others, inapplicable } = gapsBesideScorecard(report);
  const card = scorecardOf(report);
  const inconclusive = [...openBesideScorecard(report), ...obstaclesBesideScorecard(report)];
  const first = [...gaps, ...inconclusive.map((gap) => `Inconclusive: ${gap}`), ...steps];
  return (
    <div>
      <h2>What was not tested</h2>
      {first.length === 0 && (
        <p>
          {card.footnotes.length > 0 ? "See the footnotes of the scorecard." : "This run suggests no further check."}
        </p>
      )}
      <List items={first} />
      {skipCountLines(report).map((line) => (
        <p key={line} class="soft">{`${capitalized(line)}.`}</p>
      ))}
      {others.length + inapplicable.length > 0 && (
        <details>
          <summary>What else was not checked</summary>
          <List items={others} />
          {inapplicable.length > 0 && (
            <p class="soft">{`Does not apply to this service: ${inapplicable.join("; ")}.`}</p>
          )}
        </details>
      )}
    </div>
  );
}

/** Shows the run's remarks and notes. `isGapShown` omits the coverage gaps, if the page already lists them. */
export function Remarks({ report, isGapShown }: { report: Report; isGapShown?: boolean }): VNode | null {
  const remarks = remarksOf(report).filter((one) => !(isGapShown && isGap(one)));
  const { serverErrors, others } = notesOfRoutes(report);
  const notes = [...serverErrors, ...(isGapShown ? [] : leftOutOfRoutes(report)), ...others].map(
    (note) => `Note: ${note}`,
  );
  return <List items={[...partsLines(report).map(capitalized), ...remarks.map(remarkText), ...notes]} />;
}

export function isGap({ kind }: Remark): boolean {
  return kind === "partial" || kind === "unwatched";
}
