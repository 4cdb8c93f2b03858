/** What a run has tested, beside what it has not. A pass says nothing about the second column. */

import type { VNode } from "preact";
import { isJourneyRun, textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import type { ReportedRoute } from "../../reported-route.ts";
import { counted } from "../counted.ts";
import { scenariosRunText } from "../failures/interleaving-text.ts";
import { sentence } from "../failures/told-causes.ts";
import { fewNames } from "../few-names.ts";
import { keyGaps } from "../key-lines.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { routeRows } from "../route-rows.ts";
import { watchedText } from "../watched-text.ts";
import { Coverage, Facts, isGap } from "./coverage.tsx";
import { Summary } from "./summary.tsx";

type TrialFamily = NonNullable<ReportedRoute["trials"]>[number]["family"];

const KINDS: Readonly<Record<TrialFamily, string>> = {
  repeat: "repeats",
  "late-repeat": "repeats",
  "duplicate-race": "duplicates at once",
  "job-race": "races of jobs",
  "route-race": "races between requests",
  "pair-race": "races between requests",
  limit: "requests at a limit",
  order: "events out of order",
  lease: "expired leases",
  fault: "injected faults",
  "other-payload": "a key with another payload",
  "other-user": "the key of another user",
  "other-object": "the key of another request",
  "other-route": "the key of another request",
  "other-request": "the key of another request",
};

export function Tested({ report }: { report: Report }): VNode {
  return (
    <div class="next" id="tested">
      <div>
        <h2>What was tested</h2>
        <Summary report={report} />
        <Facts facts={testedBy(report)} />
      </div>
      <Coverage report={report} gaps={[...remarksOf(report).filter(isGap).map(remarkText), ...gapsOfRoutes(report)]} />
    </div>
  );
}

function testedBy(report: Report): readonly string[] {
  // The requests of a race differ.
  const of = report.watched?.groupKinds?.includes("race") ? "" : " of equal requests";
  const bursts = textsFromParts(report, ({ race }) =>
    race === null ? [] : [`${race.overlapped} of ${counted(race.bursts, "burst")}${of} overlapped.`],
  );
  const titleOf = (id: string): string => report.scenarios.find((one) => one.id === id)?.title ?? id;
  const orders = (report.orders ?? [])
    .filter(({ played }) => played > 0)
    .map((one) => `${titleOf(one.scenario)}. ${scenariosRunText(one)}`);
  const kinds = new Set((report.routes ?? []).flatMap(({ trials = [] }) => trials.map(({ family }) => KINDS[family])));
  const tried = kinds.size > 0 ? [`Tried, where a route allows it: ${[...kinds].join(", ")}.`] : [];
  return [...tried, `${sentence(watchedText(report))}.`, ...bursts, ...orders];
}

function gapsOfRoutes(report: Report): readonly string[] {
  const routes = (count: string, words: string): readonly string[] => {
    const names = routeRows(report).flatMap((row) => (row.count === count ? row.route : []));
    return names.length === 0 ? [] : [`${words}: ${fewNames(names)}`];
  };
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  return [
    ...routes("skip", "routes that were not tested"),
    ...routes("inconclusive", "routes without a verdict"),
    ...routes("unproved", "routes on which a defect may go unnoticed"),
    ...(isJourneyRun(report) ? ["any route that your test does not reach"] : []),
    ...keyGaps(report).map(({ topic, why }) => `keys: ${topic} (${why})`),
    ...(places.length > 0 ? [`a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`] : []),
    ...leftOutOfRoutes(report),
  ];
}
