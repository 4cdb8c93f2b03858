/** With `--against`, takes away what keeps the merge base from passing too. */

import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { extended } from "../../model/run/extended.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";

export function withoutOldObstacles(history: History, { against }: RunHistory): History {
  if (against === undefined) return history;
  return extended(history, { related: routeGroupsIn([history]).map((group) => withoutOld(group, against)) });
}

/** Marks the cells, and drops the obstacles, that keep the merge base from passing too. */
function withoutOld(group: RouteGroup, { cells, reasons }: BaseComparison): RouteGroup {
  const { route, missingSnapshot, lostRoutes = [] } = group.facts;
  const oldObstacle = group.obstacles.find((one) => one !== missingSnapshot && reasons.includes(one));
  const oldCells = cells.flatMap((one) => (one.route === route ? one.situation : []));
  return {
    ...group,
    obstacles: group.obstacles.filter((one) => !reasons.includes(one)),
    facts: {
      ...group.facts,
      ...(oldCells.length > 0 && { oldCells }),
      ...(oldObstacle && { oldObstacle: `as on the base, ${oldObstacle}` }),
      lostRoutes: lostRoutes.filter((one) => !reasons.includes(`${one.route}: ${one.reason}`)),
    },
  };
}
