/**
 * Races pairs of requests whose result depends on which comes first, in each known state of an object, such as paid.
 */

import { grouped } from "../../../../core/grouped.ts";
import { implied } from "../../../../model/run/candidates.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { effectsOf } from "../../experiments/bounds/step-effects.ts";
import { conflictsBetween } from "../../experiments/rivals/conflicts.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import { explore } from "../../experiments/states/explore.ts";
import type { Explorer, Transition } from "../../experiments/states/explorer.ts";
import { joinWalk, placeInWords } from "../../experiments/states/join-walk.ts";
import { actionsOf } from "../../experiments/states/object-kinds.ts";
import { noteUnreached } from "../../experiments/states/open-states.ts";
import { orderedPairsIn, workOf } from "../../experiments/states/ordered-pairs.ts";
import type { Extent, JourneyRoute, Phase } from "../../journey-route.ts";
import { conflictFactsOf } from "./pairs.ts";
import { tryRace } from "./race.ts";

type Pair = readonly [Transition, Transition];

interface RecordedFacts {
  workOf(request: JourneyRequest): string;
  conflict(one: JourneyRequest, other: JourneyRequest): boolean;
}

const AS_RECORDED = implied("pair-as-recorded", "the races between the test's own requests already cover this case");

export const tryRacesInStates: Phase = async (route, extent, routes) => {
  const all = await explore(route, routes);
  noteUnreached(route, all, "races");
  const tested = routes.filter(
    ({ run, request, plays }) => !request.job && !run.facts.notTested && !run.writesOnlyRecords && !plays.isCostly,
  );
  for (const { explorer, search, own } of all)
    for (const [one, other] of orderedPairsIn(search)) {
      // Race each pair only once: under the first request's route, or under the second's if the first is not tested.
      const isFirstTested = tested.some((some) => actionsOf(explorer.kind, some).includes(one.step.action));
      if (own.includes(one)) await tryPair(route, explorer, [one, other], extent);
      else if (own.includes(other) && !isFirstTested) await tryPair(route, explorer, [other, one], extent);
    }
};

/**
 * Whether the races between the recorded requests already cover this pair. If the recording has several requests of one
 * kind, such as two checkouts, only the first is considered, because only the first gets trials.
 */
export function isAsRecorded(pair: Pair, facts: RecordedFacts): boolean {
  const [one, other] = pair.map((transition) => {
    const { action } = transition.step;
    return [...grouped([action, ...action.peers], ({ request }) => request.shape).values()]
      .map(([{ request }]) => request)
      .find((request) => facts.workOf(request) === workOf(transition));
  });
  return one !== undefined && other !== undefined && (one === other || facts.conflict(one, other));
}

async function tryPair(route: JourneyRoute, explorer: Explorer, [ours, theirs]: Pair, extent: Extent): Promise<void> {
  const { candidates, findings } = route.run;
  const place = placeInWords(explorer.kind, ours.from);
  const partner = theirs.sent.route === ours.sent.route ? undefined : theirs.sent.route;
  const name = { situation: "races", id: `${ours.step.name} with ${theirs.step.name} (${place})`, partner } as const;
  const facts: RecordedFacts = {
    workOf: (request) => workOf(effectsOf(route, request)),
    conflict: (one, other) => conflictsBetween(one, other, conflictFactsOf(route)).length > 0,
  };
  if (isAsRecorded([ours, theirs], facts)) return candidates.settle(name, AS_RECORDED);
  if (extent.isQuick && !partner && findings.hasFailedIn("races"))
    return candidates.leaveOpen(name, "another race of this route has failed. Repair that first");
  const { members, start } = joinWalk(route, explorer, ours.from, [ours, theirs]);
  const [anchor = "", rival = ""] = members;
  try {
    if (!(await tryRace(route, { anchor, rival, start }, extent)))
      candidates.leaveOpen(name, `no race began in ${place}: one request ends the session that both use`);
  } catch (error) {
    if (!(error instanceof UnsteadyRival)) throw error;
    candidates.leaveOpen(name, `no race began in ${place}: ${error.message}`);
  }
}
