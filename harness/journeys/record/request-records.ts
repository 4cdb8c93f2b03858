/** Finds what a service writes for any request, such as a request log or a count of calls. No name decides that. */
import { grouped } from "../../core/grouped.ts";
import { differencesBetween, type StateChange, siteOfDifference } from "../../model/run/state-changes.ts";
import { isSecretHeader } from "../../model/target/secret-names.ts";
import type { TrialTools } from "../../runner/trials/trial.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { CleanPlays } from "../play/clean/clean-plays.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import { changed } from "./exact-request.ts";
import type { JourneyRequest } from "./journey-requests.ts";

/** So many routes must write it. A table of the business has fewer writers. */
const WRITERS = { least: 4, share: 2 / 3 };
const PROBES_MAX = 8;
/** Such a write often follows the response. */
const LATE_MS = 40;

/** Resolves to what a request to no route writes, and to what most routes write even when they refuse a repeat. */
export async function requestRecordsIn(
  tools: TrialTools,
  target: RestorableTarget,
  all: readonly JourneyRequest[],
): Promise<readonly string[]> {
  const writing = all.filter(({ changes, answer }) => changes.length > 0 && answer !== "untested");
  const writers = firstOfEach(writing, ({ route }) => route);
  const ofRefusals = async (requests: readonly JourneyRequest[], state: "before" | "settled") => {
    const sites: string[] = [];
    for (const request of requests.slice(-PROBES_MAX)) {
      const play = await new CleanPlays(tools, target, request, request[state]).begin(
        sequenceTrial("clean", [request.name]),
      );
      const [response] = await play.send([request.name], 0);
      await target.settle(LATE_MS);
      // The checkpoint may hold a job that was due.
      if (response?.reading === "refusal" && target.gate.job.worker === undefined)
        sites.push(...sitesOf(await play.look()));
    }
    return sites;
  };
  const written = writers.flatMap(({ changes }) => sitesOf(changes));
  const common = atLeast(Math.max(WRITERS.least, WRITERS.share * writers.length), written);
  const suspects = writers.filter(({ changes }) => sitesOf(changes).some((site) => common.includes(site)));
  // A request without credentials may get a new session.
  const astray = firstOfEach(writers, ({ request }) => Object.keys(request.headers).some(isSecretHeader)).map(
    toNoRoute,
  );
  const ofNoRoute = await ofRefusals(astray, "before");
  // One route that writes before it refuses has a defect.
  const ofRepeats = atLeast(2, await ofRefusals(suspects, "settled"));
  return [
    ...new Set([
      ...atLeast(Math.min(2, writers.length), written).filter((site) => ofNoRoute.includes(site)),
      ...common.filter((site) => ofRepeats.includes(site)),
    ]),
  ];
}

function firstOfEach(requests: readonly JourneyRequest[], kindOf: (one: JourneyRequest) => unknown) {
  return [...grouped(requests, kindOf).values()].map(([first]) => first);
}

function atLeast(times: number, sites: readonly string[]): readonly string[] {
  return [...grouped(sites, (site) => site)].flatMap(([site, { length }]) => (length >= times ? site : []));
}

function toNoRoute(one: JourneyRequest): JourneyRequest {
  return { ...one, request: changed(one.request, { path: one.request.path.replace(/\/?(\?|$)/, "/no/such/route$1") }) };
}

/** New rows, and numbers that grow by one. */
function sitesOf(changes: readonly StateChange[]): readonly string[] {
  const writes = differencesBetween(changes, [], {}).filter((one) =>
    one.side === "other" ? Number(one.actual) - Number(one.expected) === 1 : one.change.kind === "insert",
  );
  return [...new Set(writes.map(siteOfDifference))];
}
