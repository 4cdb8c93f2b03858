/** Shows two columns: what the run tested, and what it did not test. */

import type { VNode } from "preact";
import { isJourneyRun, textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { scenariosRunText } from "../failures/interleaving-text.ts";
import { fewNames } from "../few-names.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { Coverage, isGap } from "./coverage.tsx";
import { List } from "./lists.tsx";
import { Summary } from "./summary.tsx";

export function Tested({ report }: { report: Report }): VNode {
  return (
    <div class="next" id="tested">
      <div>
        <h2>What was tested</h2>
        <Summary report={report} />
        <List items={testedBy(report)} />
      </div>
      <Coverage report={report} gaps={[...remarksOf(report).filter(isGap).map(remarkText), ...gapsOfRoutes(report)]} />
    </div>
  );
}

function testedBy(report: Report): readonly string[] {
  // Omits "equal" for races, whose requests differ.
  const of = report.watched?.groupKinds?.includes("race") ? "" : " of equal requests";
  const bursts = textsFromParts(report, ({ race }) =>
    race === null ? [] : [`${race.overlapped} of ${counted(race.bursts, "burst")}${of} overlapped.`],
  );
  const titleOf = (id: string): string => report.scenarios.find((one) => one.id === id)?.title ?? id;
  const orders = (report.orders ?? [])
    .filter(({ played }) => played > 0)
    .map((one) => `${titleOf(one.scenario)}. ${scenariosRunText(one)}`);
  return [...bursts, ...orders];
}

function gapsOfRoutes(report: Report): readonly string[] {
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  return [
    ...(isJourneyRun(report) ? ["any route that your test does not reach"] : []),
    ...(places.length > 0 ? [`a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`] : []),
    ...leftOutOfRoutes(report),
  ];
}
