/** Registers the second request of a race under a name, with its checkpoint, so that a trial's plan can use it. */
import { Failure } from "../../../../core/fail.ts";
import { onceFor } from "../../../../core/once-for.ts";
import type { RivalSetup, StoredEdit } from "../../../../model/run/rivals.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { editedState, storedOf } from "../limits/stored-probe.ts";
import { type BuiltRival, buildRival, startBefore } from "./build-rival.ts";
import { recordingOf } from "./recording.ts";
import { requestsUpToRival } from "./setup-requests.ts";

/** Two requests by their names, and the part of a plan that leads to their checkpoint. */
export interface Rivals {
  readonly anchor: string;
  readonly rival: string;
  readonly start: Pick<TrialPlan, "story" | "setup" | "walk">;
}

const joined = new WeakMap<BuiltRival, Rivals>();

export function joinRival(route: JourneyRoute, built: BuiltRival, sent: JourneyRequest, savedName?: string): Rivals {
  const known = joined.get(built);
  if (known && (savedName ?? known.rival) === known.rival) return known;
  const { requests, checkpoints, plays } = route;
  const [recording, { setup, client }] = [recordingOf(route), built];
  const [anchor, action] = [recording.named(setup.anchor), recording.named(setup.action)];
  const isEdited = setup.edit !== undefined;
  const hasOwnState = built.sent.length > 0 || isEdited;
  const isRecorded = sent.request === action.request && !hasOwnState && !setup.followsAnchor;
  const name =
    savedName ?? (isRecorded ? action.name : requests.freeName(`${action.name} ${wordsOf(route, built, sent)}`));
  const after = (response: Responded) => {
    client.take(anchor, response);
    return client.copyOf(action).request;
  };
  // Register the copied request with the response from the recording. That response serves as the example of a success,
  // whereas the service may have refused the copy.
  const request: FixedRequest = {
    ...action,
    name,
    request: sent.request,
    key: sent.key,
    amountFields: [],
    hasOtherValues: setup.hasOtherValues,
    ...(setup.followsAnchor && { follows: { member: anchor.name, after } }),
  };
  join(route, anchor);
  if (name === action.name) join(route, action);
  else requests.set(name, request);
  const from = !hasOwnState ? startBefore(route, anchor.name) : { story: `after the setup of ${name}` };
  if (hasOwnState && from.story) checkpoints.set(from.story, sent.before);
  const { aliases } = plays.restoring;
  const isPlain = !aliases && name === action.name && from.story === undefined;
  const rivals = {
    anchor: anchor.name,
    rival: name,
    start: isPlain ? {} : { ...from, setup: { name, ...setup, ...(aliases && { aliases }) } },
  };
  // Remember the requests for a reproduction script, unless stored data was edited. A script can only send requests.
  if (!isPlain && !isEdited)
    requestsUpToRival.set(requests.named(name), [...recording.before(anchor), ...built.sent, { ...sent, name }]);
  joined.set(built, rivals);
  return rivals;
}

const editsOf = onceFor((_: BuiltRival) => new Map<string, BuiltRival>());

/** Like `joinRival`, but first edits a stock or a balance so that it is enough for only one of the two requests. */
export async function joinEdited(route: JourneyRoute, usual: BuiltRival, edit: StoredEdit, savedName?: string) {
  if (usual.rival === undefined) return undefined;
  let built = editsOf(usual).get(edit.words);
  if (built === undefined) {
    const { anchor, rival, start } = joinRival(route, usual, usual.rival);
    const stored = await storedOf(route, { members: [anchor, rival], from: start });
    const before = await editedState(route, stored, edit.positions);
    built = { ...usual, setup: { ...usual.setup, edit }, rival: { ...usual.rival, before } };
    editsOf(usual).set(edit.words, built);
  }
  const rivals = joinRival(route, built, built.rival ?? usual.rival, savedName);
  // Send the two requests one after the other, to learn whether the service answers 429 when the edited balance runs
  // out. Such a 429 means a used-up quota, and must not be mistaken for a rate limit.
  await route.baselines.of([rivals.anchor, rivals.rival], rivals.start);
  return rivals;
}

/** Prepares the competing request of a saved trial again, using a new recording. */
export async function prepareRival(
  route: JourneyRoute,
  { name, aliases, edit, ...setup }: RivalSetup,
  initialState: string | undefined,
) {
  const { plays, requests, checkpoints } = route;
  if (aliases) plays.restoring = { ...plays.restoring, aliases };
  if (requests.has(name) && requests.has(setup.anchor) && checkpoints.has(initialState)) return;
  const built = await buildRival(route, setup);
  if (built.rival === undefined)
    throw new Failure("usage", `the setup of ${name} no longer works, because ${built.problem}: run all of it again`);
  if (edit) await joinEdited(route, built, edit, name);
  else joinRival(route, built, built.rival, name);
  if (initialState !== undefined && !checkpoints.has(initialState)) checkpoints.set(initialState, built.rival.before);
}

function wordsOf(route: JourneyRoute, { setup, sent: steps }: BuiltRival, { key }: JourneyRequest): string {
  const { isNewCustomer, customerOf, aim, amount, hasOtherValues, followsAnchor } = setup;
  const isBorrowed = customerOf !== undefined && customerOf !== setup.anchor;
  const words = [
    isNewCustomer && "as a new user",
    isBorrowed && `as the user of ${customerOf}`,
    aim || followsAnchor ? "for the same object" : customerOf === setup.anchor && "for the same user",
    hasOtherValues && "with other values",
    amount && `with the ${amount.field} ${amount.to}`,
    setup.edit?.words,
  ].filter(Boolean);
  const hasNewKey = key !== recordingOf(route).named(setup.action).key;
  // Add a suffix to keep the request's name unique. Other trials already use the name "as the user of …" for a request
  // in which another user reuses the recorded idempotency key.
  if (isBorrowed && words.length === 1 && key !== undefined) words.push("with its own key");
  if (words.length > 0) return words.join(" ");
  return steps.length > 0 ? "after its own setup" : hasNewKey ? "with its own key" : "with new ids";
}
