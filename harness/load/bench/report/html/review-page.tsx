/** The load.html of several targets: what a key costs in each, where each breaks, and whether it does harm then. */
import { documentOf } from "../../../../report/reporters/html/document.tsx";
import { Footer } from "../../../../report/reporters/html/footer.tsx";
import { List } from "../../../../report/reporters/html/lists.tsx";
import { dateText, Figures, sentence } from "../../../../report/reporters/html/page-parts.tsx";
import { readable } from "../../../../report/reporters/html/readable.ts";
import { Top } from "../../../../report/reporters/html/top.tsx";
import { CHART_STYLE } from "../../../report/charts/chart-style.ts";
import { LatencyCharts, LimitCharts } from "../../../report/html/compared-loads.tsx";
import { statusTable } from "../../../report/html/load-statuses.ts";
import { answerOf } from "../../../report/load-answer.ts";
import type { LoadReport } from "../../../report/load-report.ts";
import { machineText } from "../../../report/load-words.ts";
import { answerOf as benchAnswerOf } from "../answer.ts";
import type { BenchReport } from "../bench-report.ts";
import { CostCharts } from "./compared-charts.tsx";

export interface Review {
  /** The page of each is in the folder with the name of its target. */
  readonly loads: readonly [LoadReport, ...LoadReport[]];
  /** A string says why no bench has run. */
  readonly bench: BenchReport | string;
  readonly result: LoadReport["result"];
  readonly command: string;
}

export const BENCH_FOLDER = "key-cost";

export function reviewPage(given: Review): string {
  const { loads, bench, result, command } = readable(given);
  const [first] = loads;
  const name = loads.map(({ target }) => target).join(", ");
  const content = (
    <>
      <Top result={result} name={name} kind="load" links={{ targets: "Each target", statuses: "Statuses" }} />
      <main>
        <section class="first">
          <h1 class="result several">
            {loads.map(({ target, headline: [rate, harm], violations }) => (
              <span key={target} class={violations.length > 0 ? "harm" : ""}>{`${target}: ${rate} ${harm}`}</span>
            ))}
          </h1>
          <p>{typeof bench === "string" ? sentence(bench) : benchAnswerOf(bench).join(" ")}</p>
          <div class="next thirds">
            {typeof bench !== "string" && <CostCharts targets={bench.targets} />}
            <LimitCharts loads={loads} />
          </div>
          <div class="next half">
            <LatencyCharts loads={loads} percentile="p50" />
            <LatencyCharts loads={loads} percentile="p99" />
          </div>
        </section>
        <section id="targets">
          <h2>Each target</h2>
          {loads.map((load) => (
            <div key={load.target} class="violation">
              <h3>
                <a href={`${encodeURIComponent(load.target)}/load.html`}>{load.target}</a>: {load.result}
              </h3>
              <p>{answerOf(load).join(" ")}</p>
              <List look="notes" items={load.reasons} />
            </div>
          ))}
          {typeof bench !== "string" && (
            <p class="after">
              <a href={`${BENCH_FOLDER}/bench.html`}>The bench</a> has all figures on the cost of a key.
            </p>
          )}
        </section>
        <section id="statuses">
          <h2>Statuses</h2>
          <Figures
            label="Statuses"
            table={statusTable(
              "target",
              loads.map(({ target, total }) => [target, total]),
            )}
          />
        </section>
      </main>
      <Footer
        facts={{ Run: `${dateText(first.startedAt)}, one target after another`, Machine: machineText(first) }}
        command={command}
        version={first.version}
      />
    </>
  );
  return documentOf(`Load of ${name}`, content, CHART_STYLE);
}
