/** The limits of a run: its warnings, what it could not check, and what does not apply. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { gapsOf } from "../gaps/gaps.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { obstaclesBesideScorecard, openBesideScorecard } from "../gaps/open-scenarios.ts";
import { skipCountLines } from "../gaps/skip-counts.ts";
import { partsLines } from "../parts-text.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { notesOfRoutes } from "../route-rows.ts";
import { isSaidIn, scorecardOf } from "../scorecard.ts";

/** `gaps` are additional gaps, which are listed first. */
export function Coverage({ report, gaps = [] }: { report: Report; gaps?: readonly string[] }): VNode {
  const { unchecked, inapplicable } = gapsOf(report);
  const card = scorecardOf(report);
  const isNew = (text: string): boolean => !isSaidIn(card, text);
  const inconclusive = [...openBesideScorecard(report), ...obstaclesBesideScorecard(report)];
  const steps = nextSteps(report).filter(isNew);
  const first = [...gaps, ...inconclusive.map((gap) => `Inconclusive: ${gap}`), ...steps];
  const others = unchecked.filter((gap) => !steps.includes(gap) && isNew(gap));
  return (
    <div>
      <h2>What was not tested</h2>
      {first.length === 0 && (
        <p>
          {card.footnotes.length > 0 ? "See the footnotes of the scorecard." : "This run suggests no further check."}
        </p>
      )}
      <Facts facts={first} />
      {skipCountLines(report).map((line) => (
        <p key={line} class="soft">{`${capitalized(line)}.`}</p>
      ))}
      {others.length + inapplicable.length > 0 && (
        <details>
          <summary>What else was not checked</summary>
          <Facts facts={others} />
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
  return <Facts facts={[...partsLines(report).map(capitalized), ...remarks.map(remarkText), ...notes]} />;
}

export function isGap({ kind }: Remark): boolean {
  return kind === "partial" || kind === "unwatched";
}

export function Facts({ facts }: { facts: readonly string[] }): VNode | null {
  if (facts.length === 0) return null;
  return (
    <ul class="facts">
      {facts.map((fact) => (
        <li key={fact}>{fact}</li>
      ))}
    </ul>
  );
}
