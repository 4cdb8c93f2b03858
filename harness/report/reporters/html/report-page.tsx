/** The whole report as one HTML file. It works without a network and without scripts. */

import type { Excerpt } from "../../failures/excerpt.ts";
import { numberedCauses } from "../../numbered.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { failureCounts, knownNoun } from "../failures/known-text.ts";
import { shownFailure } from "../failures/shown-failure.ts";
import { Changes } from "./changes.tsx";
import { Checked } from "./checked.tsx";
import { documentOf } from "./document.tsx";
import { CauseSection } from "./failures/cause-section.tsx";
import { Fit } from "./fit.tsx";
import { RunFooter } from "./footer.tsx";
import { headlineOf } from "./headline.ts";
import { Keys } from "./keys.tsx";
import { Limits } from "./limits.tsx";
import { readable } from "./readable.ts";
import { Routes } from "./routes.tsx";
import { STATE_STYLE } from "./states/state-style.ts";
import { hasFailedStep, States } from "./states/states.tsx";
import { Reasons } from "./summary.tsx";
import { RunTop } from "./top.tsx";
import { VerdictSection } from "./verdict-section.tsx";

/** Text length limits, tried in order until the page fits `PAGE_BYTES_MAX`. The history has the full texts. */
const TEXT_CHARACTERS_MAX = [4_000, 400, 80];
const PAGE_BYTES_MAX = 2_000_000;

export function htmlReport(report: Report, excerpts: readonly Excerpt[]): string {
  let page = "";
  for (const charactersMax of TEXT_CHARACTERS_MAX) {
    const safe = readable({ report, excerpts }, charactersMax);
    page = pageOf(safe);
    if (Buffer.byteLength(page) <= PAGE_BYTES_MAX) break;
  }
  return page;
}

interface PageProps {
  readonly report: Report;
  readonly excerpts: readonly Excerpt[];
}

function pageOf({ report, excerpts }: PageProps): string {
  const causes = numberedCauses(report).map((cause) => {
    const excerpt = excerpts.find(({ violation }) => violation === cause.lead.id) ?? null;
    return { cause, excerpt, headline: headlineOf(shownFailure(cause), excerpt) };
  });
  const { verdict, shard, known } = report;
  const title =
    (known && causes[0] ? failureCounts(report) : causes[0]?.headline) ??
    (verdict === "pass" && shard ? `shard ${shard.index} of ${shard.count}` : verdict);
  const sections = causes.map(({ cause, excerpt }, index) => {
    const following = causes[index + 1];
    const next = following && {
      id: following.cause.lead.id,
      headline: following.headline,
    };
    return (
      <CauseSection
        key={cause.lead.id}
        cause={cause}
        excerpt={excerpt}
        report={report}
        isFirst={index === 0 && known === undefined}
        next={next ?? null}
      />
    );
  });
  const accepted = sections.filter((_, index) => causes[index]?.cause.isKnown && !causes[index].cause.isAdvice);
  const [worst, ...others] = sections.filter((one) => !accepted.includes(one));
  const areStatesFirst = worst !== undefined && hasFailedStep(report);
  return documentOf(
    `${title} · ${report.target}`,
    <>
      <RunTop report={report} />
      <main>
        {causes.length === 0 ? <VerdictSection report={report} /> : known && <Changes report={report} />}
        {worst}
        {areStatesFirst && <States report={report} />}
        {causes.length > 0 && report.starts === undefined && (
          <section id="scorecard" aria-labelledby="scorecard-says">
            <h2 id="scorecard-says">Scorecard</h2>
            <Reasons report={report} />
            <Routes report={report} />
            <Keys report={report} />
          </section>
        )}
        <Fit report={report} />
        {others}
        {!areStatesFirst && <States report={report} />}
        {accepted.length > 0 && (
          <section id="known" aria-label="Known failures">
            <details>
              <summary>{`! ${counted(accepted.length, knownNoun(report))}`}</summary>
              {accepted}
            </details>
          </section>
        )}
        <Limits report={report} />
        <Checked report={report} />
      </main>
      <RunFooter report={report} />
    </>,
    report.objects && STATE_STYLE,
  );
}
