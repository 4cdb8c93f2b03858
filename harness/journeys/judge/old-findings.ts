/** With `--against`, an obstacle that the merge base also has does not block the run. This file removes those. */

import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { extended } from "../../model/run/extended.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";

export function withoutOldObstacles(history: History, { against }: RunHistory): History {
  if (against === undefined) return history;
  return extended(history, { related: routeGroupsIn([history]).map((group) => withoutOld(group, against)) });
}

/** Drops the obstacles that the merge base also has, and marks the cells that do not pass there either. */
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
