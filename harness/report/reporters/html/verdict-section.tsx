/** The first screen of a run without a failure: what the run proves, and what it leaves open. */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { playedText } from "../order-text.ts";
import { gapsOf } from "./gaps.ts";

/** More gaps than this are in the list of all scenarios. */
const GAPS_MAX = 8;

export function VerdictSection({ report }: { report: Report }): VNode {
  const { reasons, orders = [] } = report;
  const gaps = gapsOf(report);
  const played = orders.filter((one) => one.played > 0);
  return (
    <section class="first" aria-labelledby="says">
      <h1 id="says">{headlineOf(report)}</h1>
      <p class="lead">{leadOf(report)}</p>
      {reasons.length > 0 && (
        <ul class="reasons">
          {reasons.map((reason) => (
            <li key={reason}>{reason}</li>
          ))}
        </ul>
      )}
      <div class="next">
        <div>
          <h2>What this run proves</h2>
          <ul class="facts">
            {provedBy(report).map((fact) => (
              <li key={fact}>{fact}</li>
            ))}
            {played.map((one) => (
              <li key={`${one.scenario} ${one.endpoint} ${one.start}`}>{playedText(one)} of their statements</li>
            ))}
          </ul>
        </div>
        <div>
          <h2>{gaps.length === 0 ? "Nothing was left out" : "What it did not check, and what would add it"}</h2>
          <ul class="facts">
            {gaps.slice(0, GAPS_MAX).map(({ reason, extent, isOpen }) => (
              <li key={reason}>
                {isOpen && <strong>Cannot tell: </strong>}
                {reason} <span class="soft">({extent})</span>
              </li>
            ))}
          </ul>
          {gaps.length > GAPS_MAX && (
            <p>
              <a href="#checked">{`and ${gaps.length - GAPS_MAX} more`}</a>
            </p>
          )}
        </div>
      </div>
    </section>
  );
}

function headlineOf({ verdict, reasons, reconciliation: { counts, reason } }: Report): string {
  if (reasons.some((one) => one.includes("interrupted"))) return "The run was interrupted, so a part was not checked";
  if (verdict === "inconclusive") return "This run cannot tell whether every promise is kept";
  if (verdict === "skip") return "Nothing was checked";
  if (reason !== null || counts["exactly-once"] === 0) return "Every promise that was checked is kept";
  return `${counted(counts["exactly-once"], "operation")} took effect exactly once`;
}

function leadOf({ verdict, invariants, attempts, scenarios }: Report): string {
  const held = invariants.filter((one) => one.verdict === "pass").length;
  const played = scenarios.filter((one) => one.verdict !== "skip").length;
  const found = verdict === "pass" ? "No request broke a promise" : "No violation was found";
  return `${found}: ${held} of ${invariants.length} invariants held in ${counted(attempts, "request")} of ${counted(played, "scenario")}.`;
}

function provedBy({ race, books, reconciliation: { counts, reason } }: Report): readonly string[] {
  const { duplicated, lost } = counts;
  const compared = `The books were read: ${duplicated} operations took effect twice, and ${lost} were lost.`;
  const bursts =
    race === null ? [] : [`${race.overlapped} of ${counted(race.bursts, "burst")} of equal requests overlapped.`];
  return [...(books.effects && reason === null ? [compared] : []), ...bursts];
}
