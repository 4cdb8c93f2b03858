/** Registers requests and a checkpoint from the search of states under names, so that a trial's plan can use them. */

import { Failure } from "../../../../core/fail.ts";
import type { Walk } from "../../../../model/run/object-states.ts";
import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { UNUSED_KEY, withNewKey } from "../requests/variants.ts";
import { labelIn } from "./action-names.ts";
import type { State, Transition } from "./explorer.ts";
import { type Explorer, explorerOf } from "./explorer.ts";
import type { ObjectKind } from "./object-kinds.ts";
import { objectKindsOf, ownKindOf } from "./object-kinds.ts";
import { stateAfter } from "./saved-guards.ts";

type WalkStart = Required<Pick<TrialPlan, "story" | "walk">>;

/** Returns the name of each request, and the start of a trial in the state `from`. */
export function joinWalk(route: JourneyRoute, { kind }: Explorer, from: State, transitions: readonly Transition[]) {
  const after = namesOf(from);
  const members = transitions.map(
    (one, at) =>
      `${requestInWords(one)} (${placeInWords(kind, one.from)}${transitions.indexOf(one) < at ? ", again" : ""})`,
  );
  const walk = {
    object: kind.name,
    after,
    members: Object.fromEntries(transitions.map(({ to }, at) => [members[at], namesOf(to)])),
  };
  const setup = transitions.find((one) => one.from === from && (one.step.way !== "plain" || one.isEdited));
  const start: WalkStart = { story: `${placeInWords(kind, from)}${setup ? `, before ${setup.step.name}` : ""}`, walk };
  register(route, start, from, transitions);
  return { members, start };
}

/** Sends the requests that lead to the starting state of a saved trial, using a new recording. */
export async function prepareWalk(route: JourneyRoute, initialState: string, walk: Walk): Promise<void> {
  const kind = [...objectKindsOf(route), ownKindOf(route)].find((one) => one?.name === walk.object);
  const stateOf = async (names: readonly string[]): Promise<State> => {
    const state = kind && (await furthestState(explorerOf(route, kind), names));
    if (!state)
      throw new Failure(
        "usage",
        `the journey no longer reaches ${walk.object} ${stateName(names)}: run all of it again`,
      );
    return state;
  };
  const transitions: Transition[] = [];
  for (const names of Object.values(walk.members)) transitions.push(...(await stateOf(names)).path.slice(-1));
  register(route, { story: initialState, walk }, await stateOf(walk.after), transitions);
}

/**
 * Sends the named requests in order, and returns the resulting state. After a fix, the service may refuse an early
 * request, so that later ones cannot be built. This function then returns the state after that refusal.
 */
async function furthestState(explorer: Explorer, names: readonly string[]): Promise<State | undefined> {
  const state = await stateAfter(explorer, names);
  if (state || names.length === 0) return state;
  const shorter = await furthestState(explorer, names.slice(0, -1));
  return shorter?.path.find(({ outcome }) => !hasEffect(outcome))?.to;
}

/** Describes the requests that led to a state, for the report. */
export function sequenceInWords({ path }: State): readonly string[] {
  return withCounts(path.map(requestInWords));
}

function register(
  route: JourneyRoute,
  { story, walk }: WalkStart,
  from: State,
  transitions: readonly Transition[],
): void {
  const { checkpoints, requests } = route;
  // Prefer the checkpoint right before the request, because it has the data prepared for it, such as a refilled cart.
  checkpoints.set(story, transitions.find((one) => one.from === from)?.sent.before ?? from.checkpoint);
  for (const [at, name] of Object.keys(walk.members).entries()) {
    const { step, sent } = transitions[at] as Transition;
    const { request, key } =
      transitions.findIndex((one) => one.sent === sent) < at && !isSealed(sent) ? withNewKey(sent, UNUSED_KEY) : sent;
    // Keep the recorded response as the example of a success, because the search's own request may have been refused.
    if (!requests.has(name)) requests.set(name, { ...step.action.request, name, request, key, amountFields: [] });
  }
}

function namesOf({ path }: State): readonly string[] {
  return path.map(({ step }) => step.name);
}

export function placeInWords({ name }: ObjectKind, state: State): string {
  return `${name} ${stateName(withCounts(namesOf(state)))}`;
}

function requestInWords({ step: { name, action } }: Transition): string {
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
