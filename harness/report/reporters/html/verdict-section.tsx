/** The first screen of a run without a failure: what the run proves, and what it leaves open. */

import type { VNode } from "preact";
import { isJourneyRun, isKeylessRun } from "../../parts/report-parts.ts";
import { shardFinding } from "../../parts/shard-report.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { knownLines, resultOf } from "../failures/known-text.ts";
import { questionsOf } from "../questions.ts";
import { isProved } from "../reconciled-keys.ts";
import { routeCounts } from "../route-rows.ts";
import { isUnchanged, unchangedText } from "../selection-lines.ts";
import { watchedText } from "../watched-text.ts";
import { Remarks } from "./coverage.tsx";
import { Keys } from "./keys.tsx";
import { List } from "./lists.tsx";
import { Questions } from "./questions.tsx";
import { Routes } from "./routes.tsx";
import { Reasons } from "./summary.tsx";
import { Tested } from "./tested.tsx";

export function VerdictSection({ report }: { report: Report }): VNode {
  return (
    <section class="first" aria-labelledby="says">
      <h1 id="says">{headlineOf(report)}</h1>
      <List items={knownLines(report).map(capitalized)} />
      <p class="lead">{`${leadOf(report)} ${capitalized(watchedText(report))}.`}</p>
      <Reasons report={report} />
      <Questions report={report} />
      <Routes report={report} />
      <Keys report={report} />
      <Tested report={report} />
      <Remarks report={report} isGapShown />
    </section>
  );
}

function headlineOf(report: Report): string {
  const { verdict, ending, summary, limits = [] } = report;
  const { counts, reason } = report.reconciliation;
  if (ending === "interrupted") return "The run was interrupted, so a part was not checked";
  if (verdict === "inconclusive" && resultOf(report) === "pass") return "No new failure";
  if (verdict === "inconclusive") return "This run cannot tell whether every promise is kept";
  if (isUnchanged(report)) return capitalized(unchangedText(report.since));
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

function leadOf(report: Report): string {
  const requests = counted(report.attempts, "request");
  if (isJourneyRun(report)) return `No failure was found in ${requests}.`;
  const ran = report.scenarios.filter((one) => one.verdict !== "skip").length;
  return `No failure was found in ${requests} of ${counted(ran, "scenario")}.`;
}
