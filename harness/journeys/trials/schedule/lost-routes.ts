/** Reports the routes that got no trials although the snapshot lists them or the target file marks them `once`. */

import { suggestion } from "../../../core/nearest-name.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { isJobName } from "../../../model/run/timed-job.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import { plainRoute } from "../../../model/target/journeys.ts";
import { plainAnswerOf } from "../../../model/target/route-answer.ts";
import type { Target } from "../../../model/target/target.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";

const UNGUARDED = "A second effect of its repeat would now go unnoticed";

/** Returns a message if the target file names a snapshot that does not exist, and this run will not write it. */
export function missingSnapshotOf(
  { snapshot, saved }: JourneyFile,
  { updatesSnapshots }: Pick<Target, "updatesSnapshots">,
): string | undefined {
  if (!snapshot || saved || updatesSnapshots) return undefined;
  return `the snapshot ${snapshot} is missing: restore it, or write it with --update-routes`;
}

/**
 * Lists the expected routes that are missing from `playing`, the requests that get trials or that an option excludes.
 * The snapshot is ignored if this run rewrites it.
 */
export function lostRoutesOf(
  { saved = {}, routes = {}, notReplayed = [], unreached }: JourneyFile,
  all: readonly JourneyRequest[],
  playing: readonly JourneyRequest[],
  { updatesSnapshots, acceptsUnreplayed }: Pick<Target, "updatesSnapshots" | "acceptsUnreplayed">,
  unreplayed: readonly RouteGap[] = [],
): readonly RouteGap[] {
  const answered = Object.keys(routes).map(plainRoute);
  const promised = Object.keys(routes).filter((route) => plainAnswerOf(routes[route]) === "once");
  const listed = updatesSnapshots ? [] : Object.keys(saved).filter((route) => !answered.includes(plainRoute(route)));
  const lost = [...promised, ...listed].flatMap((route) => {
    const isOfRoute = (one: JourneyRequest) => one.entries.includes(plainRoute(route));
    const [sent, isPromised] = [all.find(isOfRoute), promised.includes(route)];
    // A GET that wrote nothing is not reported, because it may write only occasionally, as when it fills a cache.
    if (playing.some(isOfRoute) || (sent?.request.method === "GET" && !isPromised)) return [];
    const gap = unreplayed.find((one) => plainRoute(one.route) === plainRoute(route));
    const cause = gap
      ? gap.reason
      : !sent && isJobName(route)
        ? "that job was not found, or got no work"
        : sent
          ? `its request got ${sent.response.status} and wrote nothing that the run watches`
          : `the test did not send that route${suggestion(
              route,
              all.map((one) => one.route),
            )}`;
    const reason = isPromised
      ? `its answer is \`once\`, but ${cause}. ${UNGUARDED}. If you intend that, remove the answer`
      : `the snapshot has it, but ${cause}. ${UNGUARDED}. If you intend that, ${unreached && !sent && !isJobName(route) ? "change its value there to `untested`" : "remove its line there"}`;
    const isOfSnapshot = !isPromised && !sent && !gap;
    return { route: sent?.route ?? gap?.route ?? route, reason, ...(isOfSnapshot && { isOfSnapshot }) };
  });
  const leftOut = Object.keys(routes).filter((route) => routes[route] === "untested");
  const known = [...notReplayed, ...leftOut, ...lost.map(({ route }) => route)].map(plainRoute);
  const added = unreplayed
    .filter(({ route }) => !acceptsUnreplayed && !known.includes(plainRoute(route)))
    .map(({ route, reason }) => ({
      route,
      reason: `a request of the suite was not replayed: ${reason}. To accept that, run with --update-routes`,
    }));
  return [...lost, ...added];
}
