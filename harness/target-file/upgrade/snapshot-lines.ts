/** An update of a snapshot gives today's name to each line that an earlier release named by another rule. */

import type { RouteGroup } from "../../model/run/route-group.ts";
import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";

/**
 * The name of a route's line after an update, in the form of `plainRoute`. A line keeps its former name if it has an
 * answer or shows a regression, because the update must lose neither. `all` has the routes of the journey.
 */
export function lineToWrite({ facts }: RouteGroup, all: readonly RouteGroup[], journey: JourneyFile): string {
  const { route, alias = route } = facts;
  const lines = Object.keys({ ...journey.saved, ...journey.routes }).map(plainRoute);
  // Several routes may share one former name, and so one snapshot line. If one of them keeps that name, all do.
  const stays = all.some(({ facts: one }) => one.alias === alias && (one.answer || one.wasSafe || one.savedRepeat));
  const isFormer = stays && !lines.includes(plainRoute(route)) && lines.includes(plainRoute(alias));
  return plainRoute(isFormer ? alias : route);
}
