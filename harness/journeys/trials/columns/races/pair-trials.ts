/**
 * Races every two operations that can meet on a row.
 *
 * Take a test in which Ann signs up, fills her cart, and checks out.
 *
 * 1. rivals/conflicts.ts sees that the checkout writes the stock, so it conflicts with itself.
 * 2. rivals/setups.ts proposes a rival: a new customer, who repeats the sign-up and fills a cart.
 * 3. rivals/meeting.ts plays that setup, and confirms that both checkouts then work and write the same row.
 * 4. rivals/race.ts pauses one checkout after it has read the stock, and lets the other one run.
 */

import { redacted } from "../../../../model/target/secrets.ts";
import { ALIAS_LEVELS } from "../../../play/service/aliases.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import type { Extent, JourneyRoute, Part, Phase } from "../../journey-route.ts";
import { LEFT_BY_QUICK } from "../common-gaps.ts";
import { triggersWebhook, tryOtherOrders } from "./event-trials.ts";
import { type Outcome, tryPair } from "./pair-race.ts";
import { PARTNERS_MAX, type Pair, pairsOf } from "./pairs.ts";

const NO_RIVAL = "the test has no rival for it. Add a second user, or another request on the same object";

/** Counts the pairs that this route will probably play. The others are left to the route that the test sends first. */
export function countPairs(route: JourneyRoute, isQuick: boolean): number {
  const { all } = recordingOf(route);
  const placeOf = (request: JourneyRequest): number => all.findIndex(({ shape }) => shape === request.shape);
  return pairsOf(route, isQuick).filter(
    ({ other, conflicts }) => conflicts.length > 0 && placeOf(other) >= placeOf(route.request),
  ).length;
}

export const tryPairs: Phase = async (route, extent, routes) => {
  const { request, run } = route;
  const isTested = (one: JourneyRequest): boolean =>
    one.answer !== "untested" &&
    !routes.some((other) => other.request.shape === one.shape && other.run.facts.notTested);
  if (!isTested(request))
    return run.noteGap("races", "limit", "another request of this route differs from its recording");
  const noRival = pairsOf(route, extent.isQuick).length < pairsOf(route, false).length ? LEFT_BY_QUICK : NO_RIVAL;
  // The report turns this mark into "not tested" if the route may race, and no other route has raced with it either.
  run.noteGap("races", "impossible", run.facts.mayRace ? noRival : "it reads nothing, and only inserts rows");
  if (isSealed(request)) run.noteGap("races", "limit", `it did not race a second one of its kind: ${NO_SIGNER}`);
  // A webhook cannot come before the call that causes it. So the calling route plays that pair, as an early event.
  const isEarlyEvent = ({ other }: Pair): boolean =>
    triggersWebhook(request, other) ||
    (triggersWebhook(other, request) && routes.some((one) => one.request.shape === other.shape));
  const pairs = pairsOf(route, extent.isQuick).filter((pair) => !isEarlyEvent(pair));
  const parts = pairs.flatMap((pair) => {
    const reason = obstacleOf(route, pair, isTested(pair.other), extent.isQuick);
    // An earlier turn of this phase may have finished the pair.
    if (!run.facts.pairs?.some(({ id, result }) => id === idOf(route, pair) && result !== "open"))
      note(route, pair, { result: "open", ...(reason && { reason }) });
    return reason || isLeftToEarlier(route, pair, routes, extent.isQuick) ? [] : partOf(route, pair, extent);
  });
  const unsteady = await withFreshCustomers(route, () => tryOtherOrders(route, extent, isTested));
  if (unsteady) run.noteGap("races", "limit", unsteady.reason);
  await extent.share(parts);
};

/** A failure in one pair changes no trial of another pair, so a helper also confirms it. */
function partOf(route: JourneyRoute, pair: Pair, extent: Extent): Part {
  const { name } = pair.other;
  const help = async (helper: JourneyRoute): Promise<boolean> => {
    const own = pairsOf(helper, extent.isQuick).find(({ other }) => other.name === name);
    const isSame = own?.isNeeded === pair.isNeeded && own.conflicts.length === pair.conflicts.length;
    if (isSame) await playPair(helper, own, extent);
    return isSame;
  };
  return { id: name, play: () => playPair(route, pair, extent), help };
}

async function playPair(route: JourneyRoute, pair: Pair, extent: Extent): Promise<void> {
  const { plays } = route.run;
  plays.delaysPolls = pair.conflicts.some(({ kind }) => kind === "job");
  try {
    note(route, pair, await withFreshCustomers(route, () => tryPair(route, pair, extent)));
  } finally {
    plays.delaysPolls = false;
  }
}

function note(route: JourneyRoute, pair: Pair, { result, reason }: Outcome): void {
  const [{ facts, plays }, id] = [route.run, idOf(route, pair)];
  const entry = {
    id,
    route: pair.other.route,
    result,
    ...(reason && { reason: redacted(reason, plays.tools.stage.secrets) }),
  };
  if (pair.isNeeded) facts.pairs = [...(facts.pairs ?? []).filter((one) => one.id !== id), entry];
}

function idOf(route: JourneyRoute, { other }: Pair): string {
  return [route.request, other]
    .map(({ shape }) => recordingOf(route).all.find((one) => one.shape === shape)?.name)
    .sort()
    .join(" with ");
}

function obstacleOf({ request }: JourneyRoute, { other, isBeyondLimit }: Pair, isTested: boolean, isQuick: boolean) {
  if (isBeyondLimit) return limitInWords(isQuick);
  if (other.answer === "untested") return "the target file leaves that route out";
  if (!isTested) return "that request differs from its recording";
  return triggersWebhook(other, request) ? "that route causes this webhook, and is no part of the run" : undefined;
}

/** A pair is played once: by the route that the test sends first, if that is a part of the run. */
function isLeftToEarlier(
  route: JourneyRoute,
  { other, isNeeded }: Pair,
  routes: readonly JourneyRoute[],
  isQuick: boolean,
): boolean {
  const earlier = routes.find(({ request }) => request.shape === other.shape);
  const placeOf = ({ run }: JourneyRoute): number => recordingOf(route).all.findIndex(({ name }) => name === run.name);
  if (earlier === undefined || placeOf(earlier) >= placeOf(route)) return false;
  // A route that needed a restart may have been tested after this one.
  if (route.run.plays.target.hasMemory || earlier.run.writesOnlyRecords || earlier.run.plays.isCostly) return false;
  return pairsOf(earlier, isQuick).some(
    (pair) => pair.other.shape === route.request.shape && !pair.isBeyondLimit && (pair.isNeeded || !isNeeded),
  );
}

/** If a rival works only once, the service may cache its customer or its object. The work then begins again with aliases. */
async function withFreshCustomers<Result>({ run }: JourneyRoute, work: () => Promise<Result>) {
  const { plays } = run;
  const [usual, { aliases }] = [plays.restoring, plays.target];
  for (let level = aliases.needed; ; ) {
    if (level && !usual.restarts) plays.restoring = { ...usual, aliases: level };
    try {
      const result = await work();
      aliases.noteHelp(level);
      return result;
    } catch (error) {
      if (!(error instanceof UnsteadyRival)) throw error;
      const { rival, start } = error.rivals;
      const isUsed = (story?: string): boolean => story === undefined || run.trials.some((one) => one.story === story);
      plays.forget(({ sent, story }) => story === start.story && (sent.includes(rival) || !isUsed(story)));
      level = ALIAS_LEVELS[level ? ALIAS_LEVELS.indexOf(level) + 1 : 0];
      if (level === undefined) return { result: "unbuilt", reason: error.message } as const;
    } finally {
      plays.restoring = usual;
    }
  }
}

function limitInWords(isQuick: boolean): string {
  const { quick, whole } = PARTNERS_MAX;
  return isQuick
    ? `--quick gives a route at most ${quick.needed} other writers of its rows. Run without it`
    : `a route gets at most ${whole.needed} other writers of its rows`;
}
