/** bench.html: what a key costs, on the first screen, and all figures below it. */
import type { VNode } from "preact";
import type { Cost } from "../../../../model/run/cost.ts";
import { counted } from "../../../../report/reporters/counted.ts";
import { documentOf } from "../../../../report/reporters/html/document.tsx";
import { Footer } from "../../../../report/reporters/html/footer.tsx";
import { Facts } from "../../../../report/reporters/html/lists.tsx";
import { dateText, Figures, Reasons, sentence } from "../../../../report/reporters/html/page-parts.tsx";
import { readable } from "../../../../report/reporters/html/readable.ts";
import { Top } from "../../../../report/reporters/html/top.tsx";
import { CHART_STYLE } from "../../../report/charts/chart-style.ts";
import { Thresholds } from "../../../report/html/thresholds.tsx";
import { countOf, machineText, NOTHING } from "../../../report/load-words.ts";
import { answerOf, figuresOf, microsText } from "../answer.ts";
import type { BenchClass } from "../bench-class.ts";
import type { BenchReport, BenchTarget } from "../bench-report.ts";
import { percentText, shedIn, shedShareOf } from "../bench-shed.ts";
import {
  absoluteText,
  costText,
  differenceText,
  firstOfEach,
  generatorText,
  hasRoutes,
  loadText,
  notesOf,
  targetsText,
  withOwnNames,
} from "../bench-words.ts";
import { classIn, medianOf } from "../key-cost.ts";
import { ROUTE_UNITS, routeTable } from "../price-words.ts";
import { bytesText, diskTexts } from "../storage-words.ts";
import { OverheadChart, PercentileChart } from "./bench-charts.tsx";
import { Costs, Disk, Latencies, OverTime } from "./bench-sections.tsx";
import { Violations } from "./bench-violations.tsx";
import { CapacityCharts, CostCharts } from "./compared-charts.tsx";

export function benchPage(given: BenchReport): string {
  const report = readable(given);
  const { result, targets, thresholds, volume } = report;
  const name = targetsText(targets);
  const [first, ...sentences] = answerOf(report);
  const headline = first.slice(0, -1);
  const only = targets.length === 1 ? targets[0] : undefined;
  const links = {
    violations: targets.some(({ violations }) => violations.length > 0) && "Violations",
    thresholds: thresholds.length > 0 && "Thresholds",
    ...(only === undefined
      ? {}
      : {
          time: Boolean(only.timeline?.length) && "Over time",
          latency: "Latency",
          database: !isAtUrl(only) && "Database",
          disk: !isAtUrl(only) && "Disk",
        }),
  };
  const facts = {
    Target: targets.map((one) => `${one.target} (${one.operation}, contract ${one.contract})`).join("; "),
    Run: `${dateText(report.startedAt)}, ${loadText(report)}`,
    Generator: generatorText(report),
    Machine: machineText(report),
  };
  const content = (
    <>
      <Top result={result} name={name} kind="bench" links={links} />
      <main>
        <section class="first">
          <div class="head">
            <div>
              <h1 class={result === "fail" ? "harm" : ""}>{headline}</h1>
              {sentences.length > 0 && <p>{sentences.join(" ")}</p>}
              {only && <Medians target={only} />}
            </div>
            {only && <Counts target={only} />}
          </div>
          <Reasons reasons={[...report.reasons, ...notesOf(report)]} />
          {only && <Charts target={only} Heading="h2" />}
          {firstOfEach(targets).length > 1 && (
            <div class="next thirds">
              <CostCharts targets={targets} />
              <CapacityCharts targets={targets} />
            </div>
          )}
          {!only && (hasRoutes(targets) ? <Routes report={report} /> : <SideBySide targets={targets} />)}
          <p class="rest">
            <Verdict targets={targets} />
            {only && <DiskLink target={only} />}
          </p>
        </section>
        <Violations targets={firstOfEach(targets)} />
        <Thresholds all={thresholds} />
        {withOwnNames(report).targets.map((target, index) => {
          const props = { target, idEnd: only ? "" : `-${index}`, titleEnd: only ? "" : `: ${target.target}` };
          return (
            <>
              {only === undefined && (
                <section id={`target-${index}`}>
                  <h2>{target.target}</h2>
                  {sentences.length > 0 && <p>{figuresOf([target]).join(" ")}</p>}
                  <Medians target={target} />
                  <Charts target={target} Heading="h3" />
                </section>
              )}
              <OverTime {...props} />
              <Latencies {...props} />
              {!isAtUrl(target) && <Costs {...props} />}
              {!isAtUrl(target) && <Disk {...props} volume={volume} />}
            </>
          );
        })}
      </main>
      <Footer facts={facts} command={report.command} version={report.version} />
    </>
  );
  return documentOf(`${headline} · ${name}`, content, CHART_STYLE);
}

function Medians({ target }: { target: BenchTarget }): VNode | null {
  const [first, baseline] = (["first-use", "baseline"] satisfies BenchClass[]).map((name) => {
    const median = medianOf(target, name);
    return median && microsText(median.absolute.value);
  });
  if (first === undefined) return null;
  return (
    <p>
      The median first request takes <strong>{first}</strong> with a key
      {baseline === undefined ? "." : ` and ${baseline} without.`}
    </p>
  );
}

function Counts({ target }: { target: BenchTarget }): VNode {
  const { costs, costsOfReference } = classIn(target, "first-use") ?? {};
  const cost = (name: Cost): VNode | null => {
    const [value, base] = [costs?.[name], target.comparedWith === "baseline" ? costsOfReference?.[name] : undefined];
    if (value === undefined) return null;
    return (
      <>
        <strong>{countOf(value)}</strong>
        {base !== undefined && (base === value ? ", as without a key" : ` instead of ${countOf(base)}`)}
      </>
    );
  };
  const shed = shedIn([target]);
  return (
    <Facts
      facts={{
        Statements: cost("statements"),
        Commits: cost("commits"),
        "Redis commands": cost("redis-commands"),
        Shed: shed.shed > 0 && `${percentText(shedShareOf(shed))} (${counted(shed.shed, "request")})`,
      }}
    />
  );
}

function Charts({ target, Heading }: { target: BenchTarget; Heading: "h2" | "h3" }): VNode {
  const isOverhead = target.comparedWith === "baseline";
  return (
    <div class="next charts">
      <div>
        <Heading>Latency by percentile</Heading>
        <PercentileChart target={target} />
      </div>
      <div>
        <Heading>{isOverhead ? "What a key adds to a first request" : "First request minus replay"}</Heading>
        <OverheadChart target={target} />
      </div>
    </div>
  );
}

function Routes({ report }: { report: BenchReport }): VNode {
  const [head = [], ...rows] = routeTable(report.targets);
  const linked = rows.map(([name, ...cells], index) => [
    <a key="name" href={`#target-${index}`}>
      {name}
    </a>,
    ...cells,
  ]);
  const [volume, ...sizes] = diskTexts(report);
  return (
    <>
      <Figures label="Routes" table={[head, ...linked]} />
      <p class="after soft">
        {sentence(ROUTE_UNITS)} {volume !== undefined && sentence(`${volume} ${sizes.join(", ")}`)}
      </p>
    </>
  );
}

function SideBySide({ targets }: Pick<BenchReport, "targets">): VNode {
  const rows = targets.map((target, index) => {
    const one = classIn(target, "first-use");
    const isOverhead = target.comparedWith === "baseline";
    const cells = one && [
      absoluteText(one, "p50"),
      isOverhead ? differenceText(one, "p50") : NOTHING,
      absoluteText(one, "p99"),
      isOverhead ? differenceText(one, "p99") : NOTHING,
      ...(["statements", "commits"] as const).map((cost) =>
        costText(isOverhead ? one : { ...one, costsOfReference: null }, cost),
      ),
    ];
    return [
      <a key="name" href={`#target-${index}`}>
        {target.target}
      </a>,
      target.verdict,
      ...(cells ?? Array<string>(6).fill(NOTHING)),
    ];
  });
  const head = ["first use", "verdict", "p50 ms", "p50 overhead", "p99 ms", "p99 overhead", "statements", "commits"];
  return <Figures label="Targets side by side" table={[head, ...rows]} textColumns={2} />;
}

function Verdict({ targets }: Pick<BenchReport, "targets">): VNode {
  const requests = targets.reduce((sum, { attempts }) => sum + attempts, 0);
  const isPass = targets.every(({ verdict }) => verdict === "pass");
  const hasEffects = targets.every(({ booksNote }) => booksNote === null);
  const passed = hasEffects ? "passed. No operation took effect twice." : "passed, but effects were not checked.";
  return (
    <span>
      <strong>{`Verdict on ${counted(requests, "recorded request")}: `}</strong>
      {targets.some(({ violations }) => violations.length > 0) ? (
        <a href="#violations">failed</a>
      ) : isPass ? (
        passed
      ) : (
        "inconclusive."
      )}
    </span>
  );
}

function DiskLink({ target: { storage } }: { target: BenchTarget }): VNode | null {
  const [first] = storage?.projections ?? [];
  if (first === undefined) return null;
  const keys = counted(Math.round(first.records), "key");
  return <a href="#disk">{`${keys} with ${first.answer} responses: ${bytesText(first.plateauBytes)} on disk`}</a>;
}

/** A service at `--url` shows no database. */
function isAtUrl({ spent }: BenchReport["targets"][number]): boolean {
  return spent?.created !== undefined;
}
