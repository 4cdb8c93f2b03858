/** The text of the first screen: at which rate the service breaks, and whether it does harm. */
import type { VNode } from "preact";
import { Facts } from "../../../report/reporters/html/lists.tsx";
import { isQuestion } from "../../../report/reporters/questions.ts";
import { clockText, largest } from "../charts/chart-axis.ts";
import { answerOf } from "../load-answer.ts";
import { limitOf } from "../load-limit.ts";
import type { LoadReport } from "../load-report.ts";
import { isOfSums } from "../load-steps.ts";
import { perSecond, recoveryText, shareText } from "../load-texts.ts";
import { countOf } from "../load-words.ts";

export function Summary({ report }: { report: LoadReport }): VNode {
  const [rate, harm] = report.headline;
  return (
    <div class="head">
      <div>
        <h1 class="result">
          <span>{rate}</span> <span class={report.violations.length > 0 ? "harm" : ""}>{harm}</span>
        </h1>
        <p>
          {answerOf(report).join(" ")}
          <FirstViolation report={report} />
        </p>
      </div>
      <KeyFigures report={report} />
    </div>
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
          <a href="#thresholds" class={met < thresholds.length ? "warn" : ""}>{`${met} of ${thresholds.length} met`}</a>
        ),
      }}
    />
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
