/** The first screen of a run without a failure: what the run proves, and what it leaves open. */

import type { VNode } from "preact";
import { isJourneyRun, isKeylessRun, textsFromParts } from "../../parts/report-parts.ts";
import { shardFinding } from "../../parts/shard-report.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { scenariosRunText } from "../failures/interleaving-text.ts";
import { sentence } from "../failures/told-causes.ts";
import { proofOfRun } from "../proof-table.ts";
import { questionsOf } from "../questions.ts";
import { isProved } from "../reconciled-keys.ts";
import { routeCounts } from "../route-rows.ts";
import { watchedText } from "../watched-text.ts";
import { Coverage, Facts, Remarks } from "./coverage.tsx";
import { Proof } from "./proof.tsx";
import { Routes } from "./routes.tsx";
import { Questions, Summary } from "./summary.tsx";

export function VerdictSection({ report }: { report: Report }): VNode {
  const { reasons, orders = [] } = report;
  const ran = orders.filter((one) => one.played > 0);
  const titleOf = (id: string): string => report.scenarios.find((one) => one.id === id)?.title ?? id;
  return (
    <section class="first" aria-labelledby="says">
      <h1 id="says">{headlineOf(report)}</h1>
      <p class="lead">{leadOf(report)}</p>
      <Routes report={report} />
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
          <Summary report={report} />
          <Questions report={report} />
          <Facts
            facts={[...provedBy(report), ...ran.map((one) => `${titleOf(one.scenario)}. ${scenariosRunText(one)}`)]}
          />
        </div>
        <div>
          <Proof blocks={proofOfRun(report)} />
          <Coverage report={report} />
          <Remarks report={report} />
        </div>
      </div>
    </section>
  );
}

function headlineOf(report: Report): string {
  const { verdict, ending, summary, limits = [] } = report;
  const { counts, reason } = report.reconciliation;
  if (ending === "interrupted") return "The run was interrupted, so a part was not checked";
  if (verdict === "inconclusive") return "This run cannot tell whether every promise is kept";
  if (verdict === "skip") return "Nothing was checked";
  if (report.shard) return `Shard ${shardFinding(report.shard, report)}. Only the merge gives the verdict`;
  if (questionsOf(report).length > 0) return "No violation was found, but a question is open";
  if (limits.length > 0) return "The only harm that was found is a documented limit";
  if (isJourneyRun(report)) return routeCounts(report);
  const isCounted = summary?.twice.state === "held" && summary.lost.state === "held" && reason === null;
  if (!isCounted || !isProved(report) || counts["exactly-once"] === 0) return "Every promise that was checked is kept";
  if (isKeylessRun(report)) return `${counted(counts["exactly-once"], "trial")} ended correctly`;
  return `${counted(counts["exactly-once"], "operation")} took effect exactly once`;
}

function leadOf({ verdict, invariants, attempts, scenarios }: Report): string {
  const held = invariants.filter((one) => one.verdict === "pass").length;
  const ran = scenarios.filter((one) => one.verdict !== "skip").length;
  const found = verdict === "pass" ? "No request broke a promise" : "No violation was found";
  return `${found}: ${counted(held, "promise")} held in ${counted(attempts, "request")} of ${counted(ran, "scenario")}.`;
}

function provedBy(report: Report): readonly string[] {
  // The requests of a race differ.
  const of = report.watched?.groupKinds?.includes("race") ? "" : " of equal requests";
  const bursts = textsFromParts(report, ({ race }) =>
    race === null ? [] : [`${race.overlapped} of ${counted(race.bursts, "burst")}${of} overlapped.`],
  );
  return [`${sentence(watchedText(report))}.`, ...bursts];
}
