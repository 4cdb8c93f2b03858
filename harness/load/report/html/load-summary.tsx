/** The text of the first screen: at which rate the service breaks, and whether it does harm. */
import type { VNode } from "preact";
import { counted } from "../../../report/reporters/counted.ts";
import { Facts } from "../../../report/reporters/html/page-parts.tsx";
import { isQuestion } from "../../../report/reporters/questions.ts";
import { clockText, largest } from "../charts/chart-axis.ts";
import type { LoadReport, LoadStep } from "../load-report.ts";
import { isOfSums, nounOf } from "../load-steps.ts";
import { countOf, percentText, rateText } from "../load-words.ts";
import { limitOf } from "./load-limit.ts";
import { latencyText, perSecond, recoveryText, shareText } from "./load-texts.ts";

export function Summary({ report }: { report: LoadReport }): VNode {
  const [rate, harm] = report.headline;
  return (
    <div class="head">
      <div>
        <h1 class="result">
          <span>{rate}</span> <span class={report.violations.length > 0 ? "harm" : ""}>{harm}</span>
        </h1>
        <p>
          {report.ending === "interrupted" && `Interrupted after ${clockText(report.total.durationMs)}. `}
          {report.load.mode === "connections" ? <Peak report={report} /> : <Break report={report} />}
          <Overload report={report} />
          <FirstViolation report={report} />
        </p>
      </div>
      <KeyFigures report={report} />
    </div>
  );
}

function Break({ report }: { report: LoadReport }): VNode | string | null {
  const { held, broken, late } = limitOf(report);
  if (broken !== null) {
    const briefly = largest(
      report.steps.filter(({ kind, isHeld }) => kind === "search" && isHeld).map((step) => step.offeredRate),
    );
    return (
      <>
        {held === null ? "It did not hold " : "It broke at "}
        <strong>{`${rateText(broken.offeredRate)} ${nounOf(report.load)}s/s`}</strong>
        {`: ${symptomsOf(broken)}.`}
        {briefly > broken.offeredRate * 1.05 && ` Short trials held up to ${perSecond(briefly)}.`}
      </>
    );
  }
  if (late !== null)
    return <>{`The load generator fell behind at ${perSecond(late.offeredRate)}. The figures are not reliable.`}</>;
  if (report.generatorFailure !== null) return null;
  const faults = report.disruptions.filter(({ id }) => id !== "overload").length;
  if (held === null && faults === 0) return null;
  if (held === null)
    return `These figures include ${counted(faults, "injected fault")}, so they do not show the limit of the service.`;
  // Suggests no search for shards, which cannot search, or after a violation, which should be fixed first.
  const isSharded = report.shard !== undefined || report.shards !== undefined;
  if (report.load.mode === "search" || report.ending !== "done" || isSharded || report.violations.length > 0)
    return <>No higher rate was measured, so the limit may be higher.</>;
  return (
    <>
      No higher rate was measured. To find the limit, run without <code>{`--${report.load.mode}`}</code>.
    </>
  );
}

function Overload({ report }: { report: LoadReport }): string | null {
  const step = report.steps.find(({ kind, requests }) => kind === "overload" && requests > 0);
  if (step === undefined || step === limitOf(report).broken) return null;
  return ` In the overload at ${perSecond(step.offeredRate)}, ${symptomsOf(step)}.`;
}

function symptomsOf(step: LoadStep): string {
  const [failures, verb] =
    step.shed === step.errors ? (["shed", "were shed"] as const) : (["errors", "failed"] as const);
  return [
    ...(step.keepsUp ? [] : [`only ${perSecond(step.achievedRate)} completed`]),
    `p99 was ${latencyText(step, "p99")}`,
    ...(step.errors === 0 ? [] : [`${shareText(step, failures)} of the requests ${verb}`]),
  ].join(", ");
}

function Peak({ report: { peak, load } }: { report: LoadReport }): VNode {
  const connections = counted(load.connections ?? 0, load.isOfJourneys ? "user" : "connection");
  if (peak === null || peak.withoutKeys === 0) {
    return <>{`A closed loop over ${connections} waits for each response, so it does not overload the service.`}</>;
  }
  const share = percentText(peak.withKeys / peak.withoutKeys);
  return (
    <>
      With keys, the service reached <strong>{share}</strong>
      {` of its ${rateText(peak.withoutKeys)} operations/s without keys.`}
    </>
  );
}

function FirstViolation({ report }: { report: LoadReport }): VNode | null {
  const { violations, disruptions } = report;
  const [worst] = violations;
  if (worst === undefined) return null;
  if (isOfSums(worst, report))
    return (
      <>
        {" "}
        <a href="#violations">The wrong sums</a> name the routes.
      </>
    );
  const { atMs, harm } = worst;
  const fault = disruptions.find((one) => one.atMs <= atMs && atMs <= one.untilMs);
  const during =
    fault === undefined ? "" : `, during ${fault.id === "overload" ? "the overload" : `a fault (${fault.label})`}`;
  return (
    <>
      {" "}
      <a href="#violations">{harm === "twice" ? "The first duplicate" : "The first violation"}</a>
      {atMs < 0 ? " came before the load." : ` came after ${clockText(atMs)}${during}.`}
    </>
  );
}

function KeyFigures({ report }: { report: LoadReport }): VNode {
  const { judged, total, thresholds } = report;
  const { held, broken, late } = limitOf(report);
  const met = thresholds.filter(({ result }) => result === "met").length;
  const tone =
    judged.duplicated > 0
      ? "harm"
      : judged.gaps.length === 0 && judged.operations > 0 && !report.weakEvidence?.some(isQuestion)
        ? "held"
        : "";
  const unknown =
    report.load.mode !== "connections" &&
    (held !== null && late === null && report.generatorFailure === null ? "not reached" : "unknown");
  return (
    <dl class="count plain">
      <Facts
        facts={{
          "Breaks at": broken === null ? unknown : <strong>{perSecond(broken.offeredRate)}</strong>,
          Duplicates: judged.hasGroundTruth ? (
            <>
              <strong class={tone}>{countOf(judged.duplicated)}</strong>
              {` in ${countOf(judged.operations)}`}
            </>
          ) : (
            <strong class="warn">not checked</strong>
          ),
          Shed: total.requests > 0 && `${shareText(total, "shed")} of all requests`,
          Recovery: recoveryOf(report),
          Thresholds: thresholds.length > 0 && (
            <a
              href="#thresholds"
              class={met < thresholds.length ? "warn" : ""}
            >{`${met} of ${thresholds.length} met`}</a>
          ),
        }}
      />
    </dl>
  );
}

/** Shows the worst recovery after any fault or overload. */
function recoveryOf({ disruptions, stillDown }: LoadReport): VNode | null {
  if (stillDown !== null) return <strong class="warn">still down at the end</strong>;
  const slowestMs = largest(disruptions.map(({ recoveryMs }) => recoveryMs ?? 0));
  const failed = disruptions.find(({ recovery }) => recovery === "not-recovered");
  const worst = failed ?? disruptions.find(({ recoveryMs }) => recoveryMs === slowestMs) ?? disruptions[0];
  if (worst === undefined) return null;
  const unknown = disruptions.filter(({ recovery }) => recovery === "unknown").length;
  const isOneOfMany = worst.recovery === "recovered" && disruptions.length > 1;
  const rest = !isOneOfMany ? "" : unknown > 0 ? `, ${unknown} unknown` : slowestMs >= 50 ? " at most" : "";
  return (
    <a href="#recovery" class={failed ? "warn" : ""}>
      {recoveryText(worst) + rest}
    </a>
  );
}
