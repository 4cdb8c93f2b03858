/** The reasons of inconclusive scenarios that the scorecard and the obstacles of its routes do not give. */
import { textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { isSaidIn, scorecardOf } from "../scorecard.ts";
import { gapsOf } from "./gaps.ts";

export function openBesideScorecard(report: Report): readonly string[] {
  const card = scorecardOf(report);
  return textsFromParts(report, (part) => {
    const obstacles = (part.routes ?? []).flatMap((one) => one.obstacles ?? []);
    // The reason of a scenario may begin with the id of a check, and a footnote with that of the scenario.
    const isSaid = (reason = ""): boolean =>
      isSaidIn(card, reason.replace(/^[\w-]+: /, "")) || obstacles.some((one) => reason.includes(one));
    const open = part.scenarios.filter(({ verdict }) => verdict === "inconclusive");
    if (open.length === 0) return gapsOf(part).inconclusive;
    return gapsOf({ scenarios: open.filter(({ reasons }) => !isSaid(reasons[0])), invariants: [] }).inconclusive;
  });
}

/** An obstacle names its route and its reason, and may go on with a fix. If a footnote has the reason, only the fix is left. */
export function obstaclesBesideScorecard({ routes = [] }: Report): readonly string[] {
  const unsaid = routes.flatMap(({ route, cells = [], obstacles = [] }) =>
    obstacles.flatMap((obstacle) => {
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
