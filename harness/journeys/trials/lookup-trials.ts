/**
 * A service that asks its provider before it calls again does so only after a fault, so no clean play has that lookup.
 * These trials disturb it: the lookup fails, or the provider has the object of another user with the same key.
 */
import { routeAt } from "../../model/run/outbound.ts";
import type { HandlerFault, HandlerPoint, TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../plan/trials/trial-steps.ts";
import { patienceMsOf } from "../play/ending/ending.ts";
import { takeSteps } from "../play/play-steps.ts";
import { isShared, type JourneyRoute, join, type Phase } from "./journey-route.ts";
import { tryAll } from "./own-trials.ts";
import { effectAlone } from "./requests/lone-effect.ts";
import { asOtherUsers } from "./requests/variants.ts";

export const tryLookups: Phase = async (route) => {
  const { run } = route;
  const { calls = [] } = run.plays.tools.stage.running.dependencies?.log ?? {};
  const isAsked = ({ place }: HandlerPoint): boolean =>
    calls.some(({ dependency, result }) => result === "read" && dependency === routeAt(place).dependency);
  for (const at of (await callsOf(route)).filter(isAsked)) {
    const story = await afterLostReply(route, at);
    const retry = story === undefined ? undefined : await run.plays.of([run.name], { story });
    if (story === undefined || retry === undefined || retry.play.guesses.length > 0) continue;
    const lookups = retry.points.filter((one) => one.at.kind === "lookup" && !one.at.isLate);
    await tryAll(
      run,
      lookups.map((one) => failing(run.name, { id: "call-failed", at: one.at }, { story })),
    );
    if (lookups.length > 0) await tryAll(run, await ofOtherUser(route, at));
  }
};

/** Makes the checkpoint of such a trial. Any other plan needs nothing. */
export async function prepareLookupTrial(route: JourneyRoute, { story }: TrialPlan): Promise<void> {
  const at = (await callsOf(route)).find((one) => storyOf(one) === story);
  if (at === undefined) return;
  // The mock learns the response to the lookup in this trial.
  await route.run.try(failing(route.run.name, { id: "reply-lost", at }));
  await afterLostReply(route, at);
}

/** Those of a request that counts once. A checkpoint after its fault lacks what the process has remembered. */
async function callsOf({ run: { plays, name, facts } }: JourneyRoute): Promise<readonly HandlerPoint[]> {
  if (facts.repeat?.effect === "runs-again" || plays.restoring.restarts) return [];
  const { points } = await plays.of([name]);
  return points.flatMap(({ at }) => (at.kind === "call" && !at.isLate && at.statement?.nth === 1 ? at : []));
}

/** Resolves to the story in which the call has taken effect, and the key is free for a retry. */
async function afterLostReply({ run: { plays, name } }: JourneyRoute, at: HandlerPoint): Promise<string | undefined> {
  const story = storyOf(at);
  if (plays.checkpoints.has(story)) return story;
  const play = await plays.begin(failing(name, { id: "reply-lost", at }));
  if (!(await takeSteps(play, 0)) || play.open.length === 0) return undefined;
  await play.ageTo(patienceMsOf(play), false);
  await plays.keepAs(story);
  return story;
}

/** The call of a second user with the same key fails. The lookup of the retry must not find the first user's object. */
async function ofOtherUser(route: JourneyRoute, at: HandlerPoint): Promise<readonly TrialPlan[]> {
  const { request, run, all } = route;
  if (request.key === undefined || isShared(route, "caller") || run.hasFailed("other-user")) return [];
  const from = { story: `after ${request.name}`, start: { after: request.name } };
  run.plays.checkpoints.set(from.story, request.after);
  for (const other of asOtherUsers(request, all)) {
    if ((await effectAlone(route, other)) !== "other") continue;
    const { points } = await run.plays.of([join(route, other)], from);
    const call = points.find((one) => one.at.place === at.place);
    if (call !== undefined) return [failing(other.name, { id: "call-failed", at: call.at }, from)];
  }
  return [];
}

function storyOf({ place }: HandlerPoint): string {
  return `after a lost reply to ${place}`;
}

function failing(member: string, fault: HandlerFault, from: Pick<TrialPlan, "story" | "start"> = {}): TrialPlan {
  const plan = trialOf("fault", [{ do: "fail", member, fault }], from);
  return from.story === undefined ? plan : { ...plan, words: `${plan.words}, ${from.story}` };
}
