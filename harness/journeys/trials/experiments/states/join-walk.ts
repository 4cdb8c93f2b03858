/** Registers requests and a checkpoint from the search of states under names, so that a trial's plan can use them. */

import { Failure } from "../../../../core/fail.ts";
import type { Walk } from "../../../../model/run/object-states.ts";
import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { UNUSED_KEY, withNewKey } from "../requests/variants.ts";
import { labelIn } from "./action-names.ts";
import type { ObjectKind } from "./object-kinds.ts";
import { objectKindsOf, ownKindOf } from "./object-kinds.ts";
import { visitAfter } from "./saved-guards.ts";
import type { Passage, Visit } from "./walker.ts";
import { type Walker, walkerOf } from "./walker.ts";

type WalkStart = Required<Pick<TrialPlan, "story" | "walk">>;

/** Returns the name of each request, and the start of a trial in the state `from`. */
export function joinWalk(route: JourneyRoute, { kind }: Walker, from: Visit, passages: readonly Passage[]) {
  const after = namesOf(from);
  const members = passages.map(
    (one, at) =>
      `${requestInWords(one)} (${placeInWords(kind, one.from)}${passages.indexOf(one) < at ? ", again" : ""})`,
  );
  const walk = {
    object: kind.name,
    after,
    members: Object.fromEntries(passages.map(({ to }, at) => [members[at], namesOf(to)])),
  };
  const setup = passages.find((one) => one.from === from && (one.step.way !== "plain" || one.isEdited));
  const start: WalkStart = { story: `${placeInWords(kind, from)}${setup ? `, before ${setup.step.name}` : ""}`, walk };
  register(route, start, from, passages);
  return { members, start };
}

/** Sends the requests that lead to the starting state of a saved trial, using a new recording. */
export async function prepareWalk(route: JourneyRoute, story: string, walk: Walk): Promise<void> {
  const kind = [...objectKindsOf(route), ownKindOf(route)].find((one) => one?.name === walk.object);
  const visitOf = async (names: readonly string[]): Promise<Visit> => {
    const visit = kind && (await furthestVisit(walkerOf(route, kind), names));
    if (!visit)
      throw new Failure(
        "usage",
        `the journey no longer reaches ${walk.object} ${stateName(names)}: run all of it again`,
      );
    return visit;
  };
  const passages: Passage[] = [];
  for (const names of Object.values(walk.members)) passages.push(...(await visitOf(names)).path.slice(-1));
  register(route, { story, walk }, await visitOf(walk.after), passages);
}

/**
 * Sends the named requests in order, and returns the resulting state. After a fix, the service may refuse an early
 * request, so that later ones cannot be built. This function then returns the state after that refusal.
 */
async function furthestVisit(walker: Walker, names: readonly string[]): Promise<Visit | undefined> {
  const visit = await visitAfter(walker, names);
  if (visit || names.length === 0) return visit;
  const shorter = await furthestVisit(walker, names.slice(0, -1));
  return shorter?.path.find(({ outcome }) => !hasEffect(outcome))?.to;
}

/** Describes the requests that led to a state, for the report. */
export function sequenceInWords({ path }: Visit): readonly string[] {
  return withCounts(path.map(requestInWords));
}

function register(route: JourneyRoute, { story, walk }: WalkStart, from: Visit, passages: readonly Passage[]): void {
  const { checkpoints, requests } = route;
  // Prefer the checkpoint right before the request, because it has the data prepared for it, such as a refilled cart.
  checkpoints.set(story, passages.find((one) => one.from === from)?.sent.before ?? from.checkpoint);
  for (const [at, name] of Object.keys(walk.members).entries()) {
    const { step, sent } = passages[at] as Passage;
    const { request, key } =
      passages.findIndex((one) => one.sent === sent) < at && !isSealed(sent) ? withNewKey(sent, UNUSED_KEY) : sent;
    // Keep the recorded response as the example of a success, because the search's own request may have been refused.
    if (!requests.has(name)) requests.set(name, { ...step.action.request, name, request, key, amountFields: [] });
  }
}

function namesOf({ path }: Visit): readonly string[] {
  return path.map(({ step }) => step.name);
}

export function placeInWords({ name }: ObjectKind, visit: Visit): string {
  return `${name} ${stateName(withCounts(namesOf(visit)))}`;
}

function requestInWords({ step: { name, action } }: Passage): string {
  const label = labelIn(action.name);
  return `${action.request.route}${label ? ` (${label})` : ""}${name.slice(action.name.length)}`;
}

/** Joins three or more equal neighbours into `pay 12 times`. */
function withCounts(names: readonly string[]): readonly string[] {
  const [first] = names;
  if (first === undefined) return [];
  const count = [...names, ""].findIndex((one) => one !== first);
  return count > 2
    ? [`${first} ${count} times`, ...withCounts(names.slice(count))]
    : [first, ...withCounts(names.slice(1))];
}
