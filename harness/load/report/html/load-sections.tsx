/** The tables of load.html: operations, steps, shards, and totals. */

import type { VNode } from "preact";
import { counted } from "../../../report/reporters/counted.ts";
import { Facts } from "../../../report/reporters/html/lists.tsx";
import { Figures, sentence } from "../../../report/reporters/html/page-parts.tsx";
import { clockText, durationText } from "../charts/chart-axis.ts";
import { RATE_KINDS } from "../load-limit.ts";
import { stepResultText } from "../load-lines.ts";
import type { LoadFigures, LoadReport, LoadStep } from "../load-report.ts";
import { latenciesApart, nounOf } from "../load-steps.ts";
import { latencyText, perSecond, STEP_NAMES, shareText } from "../load-texts.ts";
import { countOf, NOTHING, percentText, rateText } from "../load-words.ts";
import { RouteChart } from "./load-routes.tsx";
import { hasCourse, hasViolation } from "./load-slices.ts";
import { statusTable } from "./load-statuses.ts";
import { RequestChart } from "./load-time-charts.tsx";

type Props = { readonly report: LoadReport };

export function scopeOf({ mode }: LoadReport["load"]): string {
  if (mode === "search") return "the highest rate that was held";
  return mode === "connections" ? "the part with keys" : "the whole run";
}

const FIGURES_HEAD = ["offered/s", "achieved/s", "p50", "p99", "max", "shed", "errors"];

function cellsOf(figures: LoadFigures): string[] {
  return [
    rateText(figures.offeredRate),
    rateText(figures.achievedRate),
    ...latencyCells(figures),
    shareText(figures, "shed"),
    shareText(figures, "errors"),
  ];
}

function latencyCells(figures: Pick<LoadFigures, "latencyMicros">): string[] {
  return (["p50", "p99", "max"] as const).map((percentile) => latencyText(figures, percentile));
}

export function Operations({ report }: Props): VNode | null {
  const { figures, load } = report;
  const rows = Object.entries(load.shares ?? {}).flatMap(([name, share]) => {
    const own = figures.byOperation?.[name];
    if (own === undefined) return [];
    return [[name, percentText(share), countOf(own.operations), ...cellsOf(own), countOf(own.failedSetups ?? 0)]];
  });
  if (rows.length === 0) return null;
  const head = [load.isOfJourneys ? "route" : "operation", "share", "started", ...FIGURES_HEAD, "failed setups"];
  const [title, remark] = load.isOfJourneys
    ? ["Routes", "Elsewhere on this page, an operation is the whole journey of one user."]
    : ["Operations", "They leave out the requests of a setup, and the polls of a job."];
  return (
    <section id="operations">
      <h2>{title}</h2>
      <p>{`These figures cover ${scopeOf(load)}. ${remark}`}</p>
      {load.isOfJourneys && <RouteChart report={report} />}
      <Figures label={title} table={[head, ...rows].map((row) => (load.isOfJourneys ? row.slice(0, -1) : row))} />
    </section>
  );
}

export function Steps({ report }: Props): VNode | null {
  if (report.steps.length === 0) return null;
  const head = ["step", "result", "began", "lasted", ...FIGURES_HEAD];
  const rows = report.steps.flatMap((step) => [
    [
      STEP_NAMES[step.kind],
      <StepResult key="result" step={step} report={report} />,
      clockText(step.atMs),
      clockText(step.durationMs),
      ...cellsOf(step),
    ],
    ...latenciesApart(step).map((part) => ["", part.label, "", "", "", "", ...latencyCells(part), "", ""]),
  ]);
  return (
    <section id="steps">
      <h2>Steps</h2>
      <p>{`Rates count ${nounOf(report.load)}s. Latency counts from the scheduled start of a request. Errors include shed requests.`}</p>
      <Figures label="Steps" table={[head, ...rows]} textColumns={2} />
    </section>
  );
}

function StepResult({ step, report }: Props & { step: LoadStep }): VNode {
  const harm = hasViolation(step, report) && <strong class="harm"> · violations</strong>;
  if (!RATE_KINDS.includes(step.kind))
    return (
      <span class="soft nowrap">
        {NOTHING}
        {harm}
      </span>
    );
  const isBest = report.held !== null && step === report.steps[report.held];
  const Tag = isBest ? "strong" : "span";
  return (
    <Tag class={`nowrap ${step.isHeld ? "held" : "warn"}`}>
      {stepResultText(step, report)}
      {harm}
    </Tag>
  );
}

export function Shards({ report: { shards = [], total, result } }: Props): VNode | null {
  if (shards.length === 0) return null;
  const head = ["shard", "result", "operations", ...FIGURES_HEAD];
  const rows = [...shards, { index: null, result, total }].map((shard) => [
    shard.index ?? <strong key="all">all</strong>,
    <span key="result" class={{ pass: "held", fail: "harm", missed: "warn", inconclusive: "warn" }[shard.result]}>
      {shard.result}
    </span>,
    countOf(shard.total.operations),
    ...cellsOf(shard.total),
  ]);
  return (
    <section id="shards">
      <h2>Shards</h2>
      <p>{`All other figures are those of ${counted(shards.length, "shard")} together, from merged histograms.`}</p>
      <Figures label="Shards" table={[head, ...rows]} textColumns={2} />
    </section>
  );
}

export function Statuses({ report: { total, steps } }: Props): VNode | null {
  if (total.statuses === undefined) return null;
  const ofSteps = steps.map((step) => [`${STEP_NAMES[step.kind]} at ${perSecond(step.offeredRate)}`, step] as const);
  const parts = [
    ["the whole run", total] as const,
    ...Object.entries(total.byOperation ?? {}),
    ...(steps.length > 1 ? ofSteps : []),
  ];
  return (
    <section id="statuses">
      <h2>Statuses</h2>
      <p>How the requests ended. Duplicates and changed payloads may get a 409 or a 422, which is no error.</p>
      <Figures label="Statuses" table={statusTable("requests of", parts)} />
    </section>
  );
}

export function Requests({ report }: Props): VNode {
  const { total, judged, load } = report;
  const { duplicates, retries, mismatches } = load.mix;
  const mix = `${duplicates} % of the operations had simultaneous duplicates, ${retries} % a late retry, and ${mismatches} % a mismatch`;
  const ofRequests = (count: "shed" | "errors"): string =>
    total[count] === 0 ? "0" : `${countOf(total[count])} (${shareText(total, count)})`;
  return (
    <section id="requests">
      <h2>Requests</h2>
      <p>{`${sentence(mix)} Shed means 429, 503, or no response within ${durationText(load.timeoutMs)}.`}</p>
      <div class="next charts">
        {hasCourse(report) && (
          <div>
            <h3>Requests per second, with duplicates and retries</h3>
            <RequestChart report={report} />
          </div>
        )}
        <div>
          <h3>The whole run</h3>
          <Facts
            look="count plain totals"
            facts={{
              Operations: `${countOf(total.operations)} started, ${countOf(total.completed)} completed`,
              "Not started": total.notStarted > 0 && countOf(total.notStarted),
              "Failed setups": total.failedSetups !== undefined && countOf(total.failedSetups),
              Checked: checkedText(judged.operations, total.operations),
              Requests: countOf(total.requests),
              Shed: ofRequests("shed"),
              "All errors": ofRequests("errors"),
              "p50, p90": `${latencyText(total, "p50")}, ${latencyText(total, "p90")}`,
              "p99, p99.9": `${latencyText(total, "p99")}, ${latencyText(total, "p99.9")}`,
              ...(total.successes && {
                "Successes: p50, p99": `${latencyText(total.successes, "p50")}, ${latencyText(total.successes, "p99")}`,
              }),
              Slowest: latencyText(total, "max"),
            }}
          />
        </div>
      </div>
    </section>
  );
}

/**
 * Formats the number of checked operations. It can exceed `started`, because operations before and after the
 * measurement are checked too.
 */
function checkedText(checked: number, started: number): string {
  if (checked <= started) return countOf(checked);
  return `${countOf(checked)}, with ${countOf(checked - started)} sent before or after the measurement`;
}
