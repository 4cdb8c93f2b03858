/** Says in a route's `races` cell with which routes it has raced, and which rivals it has not met. */
import type { RouteGroup } from "../../model/run/route-group.ts";
import { updatedColumns } from "../../model/run/route-identity.ts";
import type { ScoreCell } from "../../model/run/scorecard.ts";
import { fewNames } from "../../report/reporters/few-names.ts";
import { writesOnce } from "../judge/right-ends.ts";
import { routeJudge } from "../judge/route-judge.ts";

/** A race is stored under only one of its routes, so the cell needs the trials of `all` routes. */
export function withPartners(cell: ScoreCell, group: RouteGroup, all: readonly RouteGroup[]): ScoreCell {
  const { route, mayRace } = group.facts;
  if (cell.situation !== "races" || mayRace === undefined) return cell;
  const partners = partnersOf(route, all);
  const records = routeJudge.recordsOf(group);
  const own = updatedColumns(writesOnce(group).filter(({ place }) => !records.includes(place)));
  const unmet = all.flatMap((other) => {
    const column = updatedColumns(writesOnce(other)).find((site) => own.includes(site));
    return column && ![route, ...partners].includes(other.facts.route) ? { rival: other.facts.route, column } : [];
  });
  const [rivals, columns] = [new Set(unmet.map(({ rival }) => rival)), new Set(unmet.map(({ column }) => column))];
  const lack =
    unmet.length > 0 &&
    `not raced with ${fewNames([...rivals])}, which also ${rivals.size > 1 ? "change" : "changes"} ${fewNames([...columns])}`;
  const reason = [lack, cell.reason].filter(Boolean).join("; ");
  if (cell.state === "impossible") {
    // Another request of the same route may have had the races.
    return mayRace && partners.length === 0 ? { ...cell, state: "limit", reason } : cell;
  }
  return { ...cell, partners, ...(cell.state === "pass" && reason && { reason }) };
}

/** A route is its own partner if it has raced with a second operation of its kind. */
function partnersOf(route: string, all: readonly RouteGroup[]): string[] {
  const races = all.flatMap(({ facts, trials }) =>
    trials
      .filter(({ end }) => end.situation === "races")
      .map(({ sent }) => new Set(sent.map((member) => facts.requests?.[member]?.route ?? facts.route))),
  );
  const own = races.filter((routes) => routes.has(route));
  return [...new Set(own.flatMap((routes) => [...routes].filter((one) => one !== route || routes.size === 1)))];
}
