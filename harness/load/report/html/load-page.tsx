/** load.html. Its first screen says at which rate the service breaks, and whether it does harm then. */

import type { VNode } from "preact";
import { counted } from "../../../report/reporters/counted.ts";
import { documentOf } from "../../../report/reporters/html/document.tsx";
import { Footer } from "../../../report/reporters/html/footer.tsx";
import { List } from "../../../report/reporters/html/lists.tsx";
import { dateText, Reasons, sentence } from "../../../report/reporters/html/page-parts.tsx";
import { Proof } from "../../../report/reporters/html/proof.tsx";
import { readable } from "../../../report/reporters/html/readable.ts";
import { Top } from "../../../report/reporters/html/top.tsx";
import { proofBlocks } from "../../../report/reporters/proof-table.ts";
import { clockText } from "../charts/chart-axis.ts";
import { CHART_STYLE } from "../charts/chart-style.ts";
import { passingShard } from "../load-lines.ts";
import type { LoadReport } from "../load-report.ts";
import { detailsOf, modeText } from "../load-texts.ts";
import { doubtLines, watchedLines } from "../load-watched.ts";
import { LOAD_INTERRUPTED, machineText } from "../load-words.ts";
import { LoadBaseline } from "./load-baseline.tsx";
import { headroomOf } from "./load-marks.tsx";
import { PercentileChart } from "./load-percentiles.tsx";
import { FaultList, listedFaults, Recoveries } from "./load-recoveries.tsx";
import { Operations, Requests, Shards, Statuses, Steps, scopeOf } from "./load-sections.tsx";
import { hasCourse } from "./load-slices.ts";
import { Summary } from "./load-summary.tsx";
import { hasCurve, PeakChart, ThroughputChart } from "./load-throughput.tsx";
import { LatencyChart, RateChart, TimeLegend } from "./load-time-charts.tsx";
import { LoadViolations } from "./load-violations.tsx";
import { Thresholds } from "./thresholds.tsx";

export function loadPage(given: LoadReport): string {
  const report = readable(given);
  const { result, ending, target, violations, thresholds, disruptions, steps, shards = [] } = report;
  // If there are violations, the first screen shows no other reasons except what was not judged.
  const reasons = violations.length === 0 ? report.reasons : report.judged.gaps;
  const links = {
    violations: violations.length > 0 && "Violations",
    operations: report.figures.byOperation !== undefined && (report.load.isOfJourneys ? "Routes" : "Operations"),
    thresholds: thresholds.length > 0 && "Thresholds",
    baseline: report.baseline !== undefined && "Baseline",
    recovery: disruptions.length > 0 && "Recovery",
    steps: steps.length > 0 && "Steps",
    shards: shards.length > 0 && counted(shards.length, "shard"),
    statuses: report.total.statuses !== undefined && "Statuses",
    requests: "Requests",
  };
  const facts = {
    Target: `${target} (${report.operation}, contract ${report.contract})`,
    Run: `${dateText(report.startedAt)}, ${modeText(report)}, ${clockText(report.total.durationMs)}, seed ${report.seed}`,
    Ended: report.endingMessage,
    Scope: detailsOf(report).map(asSentence).join(" "),
    Machine: machineText(report),
  };
  const content = (
    <>
      <Top
        result={ending === "interrupted" && result !== "fail" ? "interrupted" : passingShard(report) ? "shard" : result}
        name={target}
        kind={report.shard ? `load, shard ${report.shard.index} of ${report.shard.count}` : "load"}
        links={links}
      />
      <main>
        <section class="first">
          <Summary report={report} />
          <Reasons reasons={reasons.filter((reason) => reason !== LOAD_INTERRUPTED).map(asSentence)} />
          <Charts report={report} />
          <Proof blocks={proofBlocks(report.proof ?? [])} />
          <List
            look="notes"
            items={[...watchedLines(report).map(asSentence), ...doubtLines(report), ...report.notes.map(asSentence)]}
          />
        </section>
        <LoadViolations report={report} />
        <Operations report={report} />
        <Thresholds all={thresholds}>
          <p>{`Limits for rate, latency, and errors apply to ${scopeOf(report.load)}.`}</p>
        </Thresholds>
        <LoadBaseline report={report} />
        <Recoveries report={report} />
        <Steps report={report} />
        <Shards report={report} />
        <Statuses report={report} />
        <Requests report={report} />
      </main>
      <Footer facts={facts} command={report.command} version={report.version} />
    </>
  );
  return documentOf(`${report.headline.join(" ")} · ${target}`, content, CHART_STYLE);
}

/** Formats text as a sentence, unless it starts with a threshold or an id, which must not be capitalised. */
function asSentence(text: string): string {
  return /^[a-z]+ [a-z`]/.test(text) ? sentence(text) : text;
}

function Charts({ report }: { report: LoadReport }): VNode {
  if (report.timeline.length === 0) return <p class="rest">The load ended before anything was measured.</p>;
  const hasPeak = report.peak !== null;
  const faults = listedFaults(report).length;
  // Sizes the chart so that both columns end at the same height.
  const room = 338 + headroomOf(report) - (hasPeak ? 138 : 0) - (faults > 0 ? 36 + 22 * faults : 0);
  return (
    <div class="next charts">
      {hasCourse(report) && (
        <div>
          <h2>{`${report.load.isOfJourneys ? "Journeys" : "Operations"} per second`}</h2>
          <RateChart report={report} />
          <h2>Latency of requests</h2>
          <LatencyChart report={report} />
          <TimeLegend report={report} />
        </div>
      )}
      <div>
        {hasPeak && <h2>Peak throughput</h2>}
        <PeakChart report={report} />
        <FaultList report={report} />
        {hasCurve(report) ? (
          <ThroughputChart report={report} height={Math.max(150, room)} />
        ) : (
          <PercentileChart report={report} />
        )}
      </div>
    </div>
  );
}
