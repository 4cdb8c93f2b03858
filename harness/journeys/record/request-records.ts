/**
 * Finds what a service writes for every request,
 * such as a request log or a call counter, by experiment and not by table names.
 */

import { firstOfEach, grouped } from "../../core/grouped.ts";
import { changed } from "../../http/actions/request/exact-request.ts";
import { differencesBetween, type StateChange, siteOfDifference } from "../../model/run/state-changes.ts";
import { isSecretHeader } from "../../model/text/secret-names.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { RouteSetting } from "../play/route-setting.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";

/** How many routes must write a table before it may be a request log. A business table has fewer writers. */
const WRITERS = { least: 4, share: 2 / 3 };
const PROBES_MAX = 8;
/** How long to wait for a log entry, which is often written after the response. */
const LATE_MS = 40;

/**
 * Returns the tables and columns that are written even for an unknown path,
 * or by most routes even when they reject a duplicate.
 */
export async function requestRecordsIn(
  probed: ProbeSetting,
  all: readonly JourneyRequest[],
): Promise<readonly string[]> {
  const writing = all.filter(({ changes, answer }) => changes.length > 0 && answer !== "untested");
  const writers = firstOfEach(writing, ({ route }) => route);
  const ofRefusals = async (requests: readonly JourneyRequest[], state: "before" | "settled") => {
    const sites: string[] = [];
    for (const request of requests.slice(-PROBES_MAX)) {
      const { plays } = new RouteSetting(probed, request, request[state]);
      const play = await plays.begin(sequenceTrial("clean", [request.name]));
      const [response] = await play.send([request.name], 0);
      await probed.target.waits.settle(LATE_MS);
      // Skip the result if a pending job from the checkpoint ran, because its writes do not belong to the request.
      if (response?.reading === "refusal" && probed.target.gate.job.worker === undefined)
        sites.push(...sitesOf(await play.look()));
    }
    return sites;
  };
  const written = writers.flatMap(({ changes }) => sitesOf(changes));
  const common = atLeast(Math.max(WRITERS.least, WRITERS.share * writers.length), written);
  const suspects = writers.filter(({ changes }) => sitesOf(changes).some((site) => common.includes(site)));
  // Probe both with and without credentials, because an anonymous request may create a session.
  const astray = firstOfEach(writers, ({ request }) => Object.keys(request.headers).some(isSecretHeader)).map(
    toNoRoute,
  );
  const ofNoRoute = await ofRefusals(astray, "before");
  // Require two routes, because a single route that writes before rejecting may have a bug.
  const ofRepeats = atLeast(2, await ofRefusals(suspects, "settled"));
  return [
    ...new Set([
      ...atLeast(Math.min(2, writers.length), written).filter((site) => ofNoRoute.includes(site)),
      ...common.filter((site) => ofRepeats.includes(site)),
    ]),
  ];
}

function atLeast(times: number, sites: readonly string[]): readonly string[] {
  return [...grouped(sites, (site) => site)].flatMap(([site, { length }]) => (length >= times ? site : []));
}

function toNoRoute(one: JourneyRequest): JourneyRequest {
  return { ...one, request: changed(one.request, { path: one.request.path.replace(/\/?(\?|$)/, "/no/such/route$1") }) };
}

/** The writes that look like logging: tables with a new row, and columns that grew by one. */
function sitesOf(changes: readonly StateChange[]): readonly string[] {
  const writes = differencesBetween(changes, [], {}).filter((one) =>
    one.side === "other" ? Number(one.actual) - Number(one.expected) === 1 : one.change.kind === "insert",
  );
  return [...new Set(writes.map(siteOfDifference))];
}
