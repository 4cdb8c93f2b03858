/** Lists the setups that give a request a second object or a second user, in the order in which they are tried. */

import type { JourneyRequest } from "../../record/journey-requests.ts";
import { type Depth, prerequisitesOf } from "../experiments/rivals/prerequisites.ts";
import type { Recording } from "../experiments/rivals/recording.ts";
import { candidatesFor, type Setup } from "../experiments/rivals/setups.ts";

/** The earlier requests from which a value in the path or the payload comes. */
export function sourcesOfValue(recording: Recording, request: JourneyRequest, value: string) {
  const { uses } = recording.actionOf(request);
  const inValue = uses.filter(({ slot }) => slot.kind !== "header" && slot.value === value);
  return recording.sourcesOf(request, inValue);
}

/**
 * Lists setups for a second object. They repeat the request that created the value, and if needed, its prerequisites.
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
  // Also try each setup after the request, because a user may be allowed only one open cart.
  const all = [...lists, ...lists.map((steps) => [request, ...steps])];
  return distinct(all.map((steps) => setupOf(request, request, steps)));
}

/**
 * Lists setups for a second user. Those with the same objects go first, because an equal payload passes payload checks.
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
  // Also use another user's recorded request, because only that refers to this user's seeded objects.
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

function distinct(setups: readonly Setup[]): readonly Setup[] {
  return [...new Map(setups.map((one) => [JSON.stringify(one), one])).values()];
}
