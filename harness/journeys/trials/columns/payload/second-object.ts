/** Repeats the requests that created an object, to get a second valid id for a field or a path segment. */

import { type CandidateRule, implied } from "../../../../model/run/candidates.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";
import { SAME_EFFECT } from "../../experiments/requests/field-list.ts";
import { copyOf, withCredentialsOf, withKey } from "../../experiments/requests/variants.ts";
import { type BuiltRival, buildRival } from "../../experiments/rivals/build-rival.ts";
import { type Recording, recordingOf } from "../../experiments/rivals/recording.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { effectsOf, IN_MEMORY, joinSecond, type SecondRequest } from "../../keys/second-request.ts";
import { objectSetups, sourcesOfValue } from "../../keys/second-setups.ts";
import type { Unplayed } from "../../keys/unplayed.ts";

/** The position of an id in a request: a field, or a segment of the path. */
export interface IdPlace {
  readonly name: string;
  /** Whether the service refuses an invented value at this position. */
  readonly isChecked: boolean;
  valueIn(request: HttpRequest): unknown;
  /** Copies the recorded request with this value. */
  set(value: unknown): HttpRequest;
}

export interface SecondObject extends SecondRequest {
  /** The request for the second object, with the first request's idempotency key. The caller must set its `name`. */
  readonly other: FixedRequest;
  /**
   * The requests that the trial sends before `other`, so that the idempotency key is already used.
   * Empty if the key is already used while the second object is prepared.
   */
  readonly first: readonly string[];
}

/**
 * The result of a search for a second object. `unplayed` says why a trial is missing.
 * Both fields are set if the object exists but the service refuses the request, such as a payment from an empty wallet.
 */
export interface ObjectSearch {
  readonly second?: SecondObject;
  readonly unplayed?: Unplayed;
}

const OF_USER = implied("id-of-user", "this id comes with the user's sign-in, and the column user tries another user");

/**
 * Call this after the service has refused a request in which `id` was replaced. If `id` comes from the user's sign-in,
 * like an account id, this returns a rule that skips the trial, because the trials with a second user cover that case.
 */
export function ruleOfRefusedId(recording: Recording, request: JourneyRequest, id: string): CandidateRule | undefined {
  const signIn = recording.signInOf(request);
  return sourcesOfValue(recording, request, id).some((one) => signIn.includes(one)) ? OF_USER : undefined;
}

/**
 * Creates a second object, such as another order, whose id can replace the one at `place`.
 * The result is empty if no request of the test has created the original object.
 */
export async function secondObject(route: JourneyRoute, place: IdPlace): Promise<ObjectSearch> {
  const [{ request, plays }, recording] = [route, recordingOf(route)];
  const id = String(place.valueIn(request.request));
  let best: ObjectSearch = {};
  for (const [attempt, setup] of objectSetups(recording, request, id).entries()) {
    if (plays.losesMemory) return { unplayed: unbuilt(place, IN_MEMORY) };
    const found = await objectIn(route, place, await buildRival(route, setup), attempt);
    if (typeof found.unplayed !== "string") return found;
    const rule = found.second && ruleOfRefusedId(recording, request, id);
    if (rule) return { ...found, unplayed: rule };
    if (!best.second) best = found;
  }
  return best;
}

async function objectIn(
  route: JourneyRoute,
  place: IdPlace,
  built: BuiltRival,
  attempt: number,
): Promise<ObjectSearch> {
  const [{ request, comparison }, { rival, problem, setup, sent }] = [route, built];
  const id = rival && place.valueIn(rival.request);
  if (rival === undefined || id === undefined || id === place.valueIn(request.request))
    return { unplayed: unbuilt(place, problem ?? "the same requests gave the same value") };
  const second = joinSecond(route, built, rival, { words: `for a second ${place.name}`, attempt });
  const first = setup.prerequisites[0] === request.name ? [] : [request.name];
  const used = first.length > 0 ? request : sent[0];
  const ours = await effectsOf(route, first, second.start);
  if (ours === undefined || used?.route !== request.route)
    return { unplayed: unbuilt(place, "the request is refused after that setup") };
  const withUsedKey = (one: JourneyRequest): FixedRequest => withKey(one, "", used.key ?? "");
  // First replace only this id, because further changes could make the service refuse the request.
  // If that fails, replace all ids, because they may have to match, like those of an order and its item.
  const alone = { ...request, request: place.set(id) };
  const whole = { ...rival, request: withCredentialsOf(request, rival.request) };
  for (const copy of [alone, whole]) {
    const theirs = await effectsOf(route, [join(route, copyOf(copy, "with a second id", copy.request))], second.start);
    if (theirs === undefined || theirs.length === 0) continue;
    const differs = first.length > 0 && !comparison.isEqual(ours, theirs);
    const namesObject = differs || (place.isChecked && sent.some((one) => createsRow(one, String(id))));
    if (namesObject) return { second: { ...second, first, other: withUsedKey(copy) } };
    return { unplayed: first.length > 0 ? SAME_EFFECT : unbuilt(place, "the new value names no stored row") };
  }
  const probe = join(route, copyOf(alone, "with a second id", alone.request));
  if (await effectsOf(route, [probe], second.start))
    return { unplayed: unbuilt(place, "the request then does nothing") };
  return {
    second: { ...second, first, other: withUsedKey(alone) },
    unplayed: unbuilt(place, problem ?? "the request is refused for it"),
  };
}

function createsRow(request: JourneyRequest, id: string): boolean {
  return writtenRows(request).some(
    ({ before, after = {} }) => !before && storedFormsOf(id).some((form) => Object.values(after).includes(form)),
  );
}

function unbuilt({ name }: IdPlace, problem: string): string {
  return `no second ${name} could be made: ${problem}. Let the test use a second one`;
}
