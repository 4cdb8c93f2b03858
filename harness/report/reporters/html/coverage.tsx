/** The limits of a run: its warnings, what it could not check, and what does not apply. */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { gapsOf } from "../gaps.ts";
import { knownLines } from "../known-text.ts";
import { remarksOf, remarkText } from "../remarks.ts";

/** Further gaps are folded. */
const GAPS_MAX = 8;

export function Coverage({ report }: { report: Report }): VNode {
  const { inconclusive, unchecked, inapplicable } = gapsOf(report);
  const gaps = [...inconclusive.map((gap) => `Inconclusive: ${gap}`), ...unchecked];
  return (
    <div>
      <h2>{gaps.length === 0 ? "Nothing was left out" : "What could not be checked, and what would add it"}</h2>
      <Facts facts={gaps.slice(0, GAPS_MAX)} />
      {gaps.length > GAPS_MAX && (
        <details>
          <summary>{`and ${gaps.length - GAPS_MAX} more`}</summary>
          <Facts facts={gaps.slice(GAPS_MAX)} />
        </details>
      )}
      {inapplicable.length > 0 && <p class="soft">{`Does not apply to this service: ${inapplicable.join(", ")}.`}</p>}
    </div>
  );
}

export function Remarks({ report }: { report: Report }): VNode | null {
  return <Facts facts={[...knownLines(report), ...remarksOf(report).map(remarkText)]} />;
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
