/**
 * Lists the ways to send a recorded request for a second object, such as another order, or as a second user. Each way
 * is a `Setup`, which names the requests to send first. The lists are in the order in which a run tries them.
 */

import { distinct } from "../../../http/samples/sample.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { type Depth, prerequisitesOf } from "../experiments/rivals/prerequisites.ts";
import type { Recording } from "../experiments/rivals/recording.ts";
import { candidatesFor, type Setup } from "../experiments/rivals/setups.ts";

/**
 * Returns the earlier requests that produced `value`, such as the request that created an id in this request's path.
 */
export function sourcesOfValue(recording: Recording, request: JourneyRequest, value: string) {
  const { uses } = recording.actionOf(request);
  const inValue = uses.filter(({ slot }) => slot.kind !== "header" && slot.value === value);
  return recording.sourcesOf(request, inValue);
}

/**
 * Lists the ways to create a second object like the one that `value` identifies, such as a second cart. Each way
 * repeats the request that created the first object, and if needed, the requests on which that one depends.
 */
export function objectSetups(recording: Recording, request: JourneyRequest, value: string): readonly Setup[] {
  const [earlier, sources] = [recording.before(request), sourcesOfValue(recording, request, value)];
  if (sources.length === 0) return [];
  const unrelated = earlier.filter((one) => !recording.withSources([one]).some((own) => sources.includes(own)));
  const signIns = new Set([...earlier, request].flatMap((one) => recording.signInOf(one)));
  const users = unrelated.filter((one) => signIns.has(one));
  const stepsOf = (depth: Depth, kept: readonly JourneyRequest[]) =>
    prerequisitesOf(recording, { request, row: undefined }, depth, { kept, variables: new Set() });
  const lists = [stepsOf("rows", unrelated), stepsOf("rows", users), stepsOf("all", users)].filter((steps) =>
    steps.some(({ changes }) => changes.length > 0),
  );
  // Also try to create the second object after `request` has run. For example, a service may allow only one open cart
  // for each user, so the first cart must be checked out before a second can be created.
  const all = [...lists, ...lists.map((steps) => [request, ...steps])];
  return distinct(all.map((steps) => setupOf(request, request, steps)));
}

/**
 * Lists the ways to send the request as a second user. The ways that use the first user's objects come first, because
 * the payload then stays equal, and the service cannot refuse the reused key for a changed payload.
 */
export function userSetups(recording: Recording, request: JourneyRequest): readonly Setup[] {
  const copies = (["mutual", "column"] as const)
    .flatMap((kind) =>
      candidatesFor(recording, {
        kind,
        sides: [
          { request, row: undefined },
          { request, row: undefined },
        ],
      }),
    )
    .flatMap(({ owns, setup }) => (owns === "customer" ? setup : []))
    .sort((one, other) => Number(!one.isNewCustomer) - Number(!other.isNewCustomer));
  // If the test has also called this route as another user, try that recorded request too. No other request has the ids
  // of the seeded objects that this user owns.
  const theirs = recording
    .sequenceOf(request)
    .find((one) => one.route === request.route && isKeyedSuccess(one) && !recording.haveOneCustomer(one, request));
  if (theirs === undefined) return distinct(copies);
  const given = { kept: [...recording.before(request), request], variables: new Set<never>() };
  return distinct([
    ...copies,
    setupOf(request, theirs, prerequisitesOf(recording, { request: theirs, row: undefined }, "rows", given)),
  ]);
}

function isKeyedSuccess({ key, response }: JourneyRequest): boolean {
  return key !== undefined && response.status < 400;
}

function setupOf(anchor: JourneyRequest, action: JourneyRequest, steps: readonly JourneyRequest[]): Setup {
  return { anchor: anchor.name, action: action.name, prerequisites: steps.map(({ name }) => name) };
}
