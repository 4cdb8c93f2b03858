/** Lists the reasons for inconclusive results that the scorecard and its routes do not already show. */
import { textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { isSaidIn, scorecardOf } from "../scorecard.ts";
import { gapsOf } from "./gaps.ts";
import { nextSteps } from "./next-steps.ts";

export function openBesideScorecard(report: Report): readonly string[] {
  const card = scorecardOf(report);
  return textsFromParts(report, (part) => {
    const obstacles = (part.routes ?? []).flatMap((one) => one.obstacles ?? []);
    // Whether the reason is already shown. Strips its leading check id, because a footnote starts with the scenario id
    // instead.
    const isSaid = (reason = ""): boolean =>
      isSaidIn(card, reason.replace(/^[\w-]+: /, "")) || obstacles.some((one) => reason.includes(one));
    const open = part.scenarios.filter(({ verdict }) => verdict === "inconclusive");
    if (open.length === 0) return gapsOf(part).inconclusive;
    return gapsOf({ scenarios: open.filter(({ reasons }) => !isSaid(reasons[0])), invariants: [] }).inconclusive;
  });
}

/**
 * Lists why routes are inconclusive (obstacles). If a scorecard footnote already gives the reason, keeps only the
 * suggested fix.
 */
export function obstaclesBesideScorecard({ routes = [], against }: Report): readonly string[] {
  const unsaid = routes.flatMap(({ route, cells = [], obstacles = [] }) =>
    obstacles.flatMap((obstacle) => {
      if (against?.reasons.includes(obstacle)) return [];
      const said = cells.find(
        ({ state, reason }) => state === "undecided" && reason && obstacle.includes(reason),
      )?.reason;
      if (said === undefined) return obstacle;
      const rest = obstacle.slice(obstacle.indexOf(said) + said.length);
      return rest === "" ? [] : rest.startsWith(". ") ? `${route} is undecided${rest}` : obstacle;
    }),
  );
  return [...new Set(unsaid)];
}

/** The checks to add next, and the other gaps, without those that the scorecard names. */
export function gapsBesideScorecard(report: Report) {
  const { unchecked, inapplicable } = gapsOf(report);
  const card = scorecardOf(report);
  const steps = nextSteps(report).filter((step) => !isSaidIn(card, step));
  return { steps, others: unchecked.filter((gap) => !steps.includes(gap) && !isSaidIn(card, gap)), inapplicable };
}
