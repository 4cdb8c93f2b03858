/**
 * Races every two operations that can meet on a row.
 *
 * Take a test in which Ann signs up, fills her cart, and checks out.
 *
 * 1. rivals/conflicts.ts sees that the checkout writes the stock, so it conflicts with itself.
 * 2. rivals/setups.ts proposes a rival: a new customer, who repeats the sign-up and fills a cart.
 * 3. rivals/meeting.ts plays that setup, and confirms that both checkouts then work and write the same row.
 * 4. race.ts pauses one checkout after it has read the stock, and lets the other one run.
 */

import { impossible } from "../../../../model/run/candidates.ts";
import { redacted } from "../../../../model/target/secrets.ts";
import { ALIAS_LEVELS } from "../../../play/service/aliases.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import type { Extent, JourneyRoute, Opening, Part, Phase } from "../../journey-route.ts";
import { contestedColumns, raceIfFirst } from "./contested-columns.ts";
import { triggersWebhook, tryOtherOrders } from "./event-trials.ts";
import { type Outcome, tryPair } from "./pair-race.ts";
import { conflictFactsOf, type Pair, pairsOf, resultBeforePlays } from "./pairs.ts";

/** The maximum number of other requests that one route races against. Otherwise trials would grow quadratically. */
const PARTNERS_MAX = { quick: 24, whole: 100 };

const NO_CONFLICT = impossible("no-conflict", "no further request of the test writes what it uses");
const ONLY_INSERTS = impossible("only-inserts", "it reads nothing, and only inserts rows");

/** Counts the pairs that this route will probably play. */
export function countPairs(route: JourneyRoute): number {
  return pairsToPlay(route).filter(({ other }) => !comesEarlier(route, other)).length;
}

export const tryPairs: Phase = async (route, extent, routes) => {
  const { request, run } = route;
  const leaveOpen = (id: string, reason: string) => run.candidates.leaveOpen({ situation: "races", id }, reason);
  const isTested = (one: JourneyRequest): boolean =>
    one.answer !== "untested" &&
    !routes.some((other) => other.request.shape === one.shape && other.run.facts.notTested);
  if (!isTested(request)) return leaveOpen("any race", "another request of this route differs from its recording");
  // Start with the result that no request conflicts with this one. If the route could race (`mayRace`) but no competing
  // request is found below, the report turns this result into "untested".
  run.candidates.settle(
    { situation: "races", id: "a race with any other request" },
    run.facts.mayRace ? NO_CONFLICT : ONLY_INSERTS,
  );
  if (isSealed(request))
    leaveOpen("a race with a second one of its kind", `it did not race a second one of its kind: ${NO_SIGNER}`);
  // A webhook cannot arrive before the outgoing call that causes it, so skip the usual race of these two requests.
  // Instead, a trial of the calling route delivers the webhook while the calling request is still running.
  const isEarlyEvent = ({ other }: Pair): boolean =>
    triggersWebhook(request, other) ||
    (triggersWebhook(other, request) && routes.some((one) => one.request.shape === other.shape));
  const facts = conflictFactsOf(route);
  const own = pairsOf(route).filter((pair) => {
    if (isEarlyEvent(pair)) return false;
    const result = resultBeforePlays(request, pair, facts);
    const reason = result ? undefined : obstacleOf(route, pair, isTested(pair.other));
    // Keep an existing result, because this phase may have finished the pair before it was interrupted.
    if (!run.facts.pairs?.some((one) => one.id === idOf(route, pair) && one.result !== "open"))
      note(route, pair, { result: result ?? "open", ...(reason && { reason }) });
    return !result && !reason && !isLeftToEarlier(route, pair, routes, extent);
  });
  const chosen = run.candidates.cut(own, {
    situation: "races",
    most: mostOf(extent),
    what: "rivals for a route",
    idOf: ({ other }) => `a race with ${other.name}`,
  });
  if (extent.opening) return tryContested(route, chosen, extent, extent.opening);
  const unsteady = await withFreshCustomers(route, () => tryOtherOrders(route, extent, isTested));
  if (unsteady) leaveOpen("another order of events", unsteady.reason);
  await extent.share(chosen.map((pair) => partOf(route, pair, extent)));
};

async function tryContested(route: JourneyRoute, pairs: readonly Pair[], extent: Extent, { pairsByColumn }: Opening) {
  for (const pair of pairs) {
    const id = idOf(route, pair);
    await raceIfFirst(pairsByColumn, { id, columns: contestedColumns(route.request, pair) }, async () => {
      await extent.share([partOf(route, pair, extent)]);
      return route.run.facts.pairs?.some((one) => one.id === id && one.result === "raced") ?? false;
    });
  }
}

/**
 * Wraps the races of one pair of requests, so that a parallel copy of the service can run them. If a race fails, that
 * copy may also rerun it to confirm the failure, because one pair's failure does not change the trials of other pairs.
 */
function partOf(route: JourneyRoute, pair: Pair, extent: Extent): Part {
  const { name } = pair.other;
  const help = async (helper: JourneyRoute): Promise<boolean> => {
    const own = pairsOf(helper).find(({ other }) => other.name === name);
    const isSame = own !== undefined && own.conflicts.length === pair.conflicts.length;
    if (isSame) await playPair(helper, own, extent);
    return isSame;
  };
  return { id: name, play: () => playPair(route, pair, extent), help };
}

async function playPair(route: JourneyRoute, pair: Pair, extent: Extent): Promise<void> {
  route.baselines.delaysPolls = pair.conflicts.some(({ kind }) => kind === "job");
  try {
    note(route, pair, await withFreshCustomers(route, () => tryPair(route, pair, extent)));
  } finally {
    route.baselines.delaysPolls = false;
  }
}

function note(route: JourneyRoute, pair: Pair, { result, reason }: Outcome): void {
  const [{ facts }, id] = [route.run, idOf(route, pair)];
  const entry = {
    id,
    route: pair.other.route,
    result,
    ...(reason && { reason: redacted(reason, route.service.secrets) }),
  };
  // Store the pair's result, except for a pair of two recorded requests of the same kind, such as two checkouts.
  // The race of the route with itself already covers such a pair.
  if (pair.other === route.request || pair.other.shape !== route.request.shape)
    facts.pairs = [...(facts.pairs ?? []).filter((one) => one.id !== id), entry];
}

function idOf(route: JourneyRoute, { other }: Pair): string {
  return [route.request, other]
    .map(({ shape }) => recordingOf(route).all.find((one) => one.shape === shape)?.name)
    .sort()
    .join(" with ");
}

function obstacleOf({ request }: JourneyRoute, { other }: Pair, isTested: boolean) {
  if (other.answer === "untested") return "the target file leaves that route out";
  if (!isTested) return "that request differs from its recording";
  return triggersWebhook(other, request) ? "that route causes this webhook, and is no part of the run" : undefined;
}

/**
 * A race between two routes needs to be tested only once. Normally, it is among the trials of the route that the
 * recorded test calls first. Returns true if `route` can skip the race, because the trials of `other` will include it.
 */
function isLeftToEarlier(
  route: JourneyRoute,
  { other }: Pair,
  routes: readonly JourneyRoute[],
  extent: Extent,
): boolean {
  const earlier = routes.find(({ request }) => request.shape === other.shape);
  if (earlier === undefined || !comesEarlier(route, other)) return false;
  // Do not leave the pair to the earlier route if that route needs restarts of the service or gets few trials.
  // Such a route may be tested much later, or may skip the pair.
  if (route.target.hasMemory || earlier.run.writesOnlyRecords || earlier.plays.isCostly) return false;
  return pairsToPlay(earlier).some((pair, at) => pair.other.shape === route.request.shape && at < mostOf(extent));
}

function comesEarlier(route: JourneyRoute, other: JourneyRequest): boolean {
  const placeOf = (one: JourneyRequest): number => recordingOf(route).all.findIndex(({ shape }) => shape === one.shape);
  return placeOf(other) < placeOf(route.request);
}

function pairsToPlay(route: JourneyRoute): readonly Pair[] {
  const facts = conflictFactsOf(route);
  return pairsOf(route).filter((pair) => !resultBeforePlays(route.request, pair, facts));
}

function mostOf({ isQuick }: Extent): number {
  return PARTNERS_MAX[isQuick ? "quick" : "whole"];
}

/**
 * Runs `work`. A competing request may succeed once, but be refused after the stores are restored, for example because
 * the service caches customers in memory. In that case, this runs `work` again with new ids and tokens.
 */
async function withFreshCustomers<Result>(route: JourneyRoute, work: () => Promise<Result>) {
  const { run, plays, target, baselines } = route;
  const [usual, { aliases }] = [plays.restoring, target];
  for (let level = aliases.needed; ; ) {
    if (level && !usual.restarts) plays.restoring = { ...usual, aliases: level };
    try {
      const result = await work();
      aliases.noteHelp(level);
      return result;
    } catch (error) {
      if (!(error instanceof UnsteadyRival)) throw error;
      const { rival, start } = error.rivals;
      const isUsed = (initialState?: string): boolean =>
        initialState === undefined || run.trials.some((one) => one.story === initialState);
      baselines.forget(({ sent, story }) => story === start.story && (sent.includes(rival) || !isUsed(story)));
      level = ALIAS_LEVELS[level ? ALIAS_LEVELS.indexOf(level) + 1 : 0];
      if (level === undefined) return { result: "unbuilt", reason: error.message } as const;
    } finally {
      plays.restoring = usual;
    }
  }
}
