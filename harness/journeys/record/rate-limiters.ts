/**
 * Finds the counters of rate limiters by experiment. Such a counter is an expiring Redis key that also grows for a
 * refused request without a body and without credentials. That request has no customer, so the counter is no paid quota.
 */

import { grouped } from "../../core/grouped.ts";
import { exactRequest, headersOf } from "../../http/actions/request/exact-request.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { RouteSetting } from "../play/route-setting.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";

/** The number of routes to try for each key pattern, because some routes check the credentials before they count. */
const PROBES_MAX = 3;

/** Resolves to the patterns of the keys, such as `redis:limit:*`. */
export async function rateLimitersIn(probed: ProbeSetting, all: readonly JourneyRequest[]): Promise<readonly string[]> {
  const writes = all
    .filter(({ answer, request }) => answer !== "untested" && request.method !== "GET")
    .flatMap((one) =>
      one.changes.flatMap(({ place, expires, cells }) =>
        expires && /^\d+$/.test(cells["value"] ?? "") ? { place, one } : [],
      ),
    );
  const limiters: string[] = [];
  for (const [place, same] of grouped(writes, (write) => write.place))
    for (const [{ one }] of [...grouped(same, (write) => write.one.route).values()].slice(0, PROBES_MAX))
      if (!limiters.includes(place) && (await countsRefusals(probed, one, place))) limiters.push(place);
  return limiters;
}

async function countsRefusals(probed: ProbeSetting, recorded: JourneyRequest, place: string): Promise<boolean> {
  const { target } = probed;
  const { name, request, before } = recorded;
  const host = headersOf(request).filter(([header]) => /^host$/i.test(header));
  const empty = exactRequest(request.method, request.path.replace(/\?.*/s, ""), host, new Uint8Array());
  const { plays } = new RouteSetting(probed, { ...recorded, request: empty }, before);
  const play = await plays.begin(sequenceTrial("clean", [name]));
  // The first request creates the counter, and the second one shows whether it counts.
  await play.send([name], 0);
  const between = await target.state.checkpoint();
  const [response] = await play.send([name], 0);
  const changes = target.state.changes(between, await target.state.checkpoint()).filter((one) => one.place === place);
  // The real request may write further keys of the same pattern, which may be effects.
  const isWhole = changes.length >= recorded.changes.filter((one) => one.place === place).length;
  const countsOne = changes.every(({ cells, was }) => Number(cells["value"]) - Number(was?.["value"]) === 1);
  return response?.reading === "refusal" && isWhole && countsOne;
}
