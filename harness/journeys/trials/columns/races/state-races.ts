/** Starts races in the states that the search has found, and that the test never reached. */

import { grouped } from "../../../../core/grouped.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { StepEffects } from "../../experiments/bounds/step-effects.ts";
import { effectsOf } from "../../experiments/bounds/step-effects.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import { explore } from "../../experiments/states/explore.ts";
import { joinWalk } from "../../experiments/states/join-walk.ts";
import type { Passage } from "../../experiments/states/walker.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { tryRace } from "./race.ts";

const RACES_MAX = { quick: 1, whole: 8 };

/** Races two steps that both take effect in a state, but not one after the other. */
export const tryRacesInStates: Phase = async (route, extent, routes) => {
  const { run } = route;
  if (run.findings.hasFailedIn("races") && extent.isQuick) return;
  const races = (await explore(route, routes)).flatMap(({ walker, search, own }) =>
    search.states
      .filter(({ like }) => !like)
      .flatMap(({ passages, targets }) => {
        const ready = passages.filter(({ step, outcome }) => hasEffect(outcome) && step.way === "plain");
        const excludes = (one: Passage, other: Passage): boolean =>
          targets
            .get(one.step.name)
            ?.passages.some(({ step, outcome }) => step.name === other.step.name && outcome !== other.outcome) ?? false;
        return ready
          .filter((one) => own.includes(one) && !isAsRecorded(route, one))
          .flatMap((ours) =>
            ready.flatMap((theirs) => {
              const isWorthIt =
                (excludes(ours, theirs) || excludes(theirs, ours)) &&
                [ours, theirs].some(({ outcome }) => outcome === "books");
              return isWorthIt ? { walker, ours, theirs } : [];
            }),
          );
      }),
  );
  const distinct = [...grouped(races, ({ ours, theirs }) => `${workOf(ours)} ${workOf(theirs)}`).values()];
  const most = RACES_MAX[extent.isQuick ? "quick" : "whole"];
  for (const [{ walker, ours, theirs }] of distinct.slice(0, most)) {
    const { members, start } = joinWalk(route, walker, ours.from, [ours, theirs]);
    const [anchor = "", rival = ""] = members;
    await tryRace(route, { anchor, rival, start }, extent).catch((error: unknown) => {
      if (!(error instanceof UnsteadyRival)) throw error;
      run.noteGap("races", "partial", `no race began in ${start.story}: ${error.message}`);
    });
  }
};

/** The rivals of the recorded request have already raced with this work. */
function isAsRecorded(route: JourneyRoute, passage: Passage): boolean {
  const { action } = passage.step;
  return [action, ...action.peers].some(({ request }) => workOf(effectsOf(route, request)) === workOf(passage));
}

/** Two steps with equal work most likely run the same code. */
function workOf({ changes, transitions }: StepEffects): string {
  const states = transitions.flatMap(({ column, from, to }) => (isNumeric(to) ? column : `${column} ${from} ${to}`));
  return String([...new Set([...changes.map(({ kind, place }) => `${kind} ${place}`), ...states])].sort());
}
