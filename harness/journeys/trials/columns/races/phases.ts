/** The kinds of trials in the scorecard's column `races`, in running order. */

import { toPlay } from "../../../plans/planned-trial.ts";
import { heldTrials } from "../../../plans/route-plans.ts";
import type { CellList } from "../listed-phase.ts";
import { always, OF_STATES, RARE, rare, scaled } from "../phase-sizes.ts";
import { flowsOf, tryFlows } from "./flow-trials.ts";
import { tryLastAllowed, tryLaterRace, tryOtherObjects } from "./limit-trials.ts";
import { tryLostWebhook } from "./lost-webhooks.ts";
import { countPairs, tryPairs } from "./pair-trials.ts";
import { tryRacesInStates } from "./state-races.ts";

/** Plain races of two requests go first, because a race for a limit takes long to prepare. */
export const RACES: CellList["phases"] = [
  {
    title: "races with other requests",
    play: tryPairs,
    size: ({ route, isQuick, handler }) =>
      RARE + countPairs(route) * Math.min(toPlay(heldTrials(handler, handler, isQuick)).length, isQuick ? 3 : Infinity),
    effort: 4,
    hasOpening: always,
    hasParts: true,
    needsAllRoutes: true,
    scenarios: ["race", "distinct-keys-at-once", "same-fact", "out-of-order"],
  },
  { title: "the last allowed request", play: tryLastAllowed, size: scaled(1), effort: 5, scenarios: ["race"] },
  {
    title: "races between flows",
    play: tryFlows,
    size: ({ route }) => RARE + flowsOf(route).length,
    effort: 8,
    scenarios: ["race"],
  },
  { title: "races after a first request", play: tryLaterRace, size: rare, effort: 5, scenarios: ["race"] },
  { title: "races on two objects", play: tryOtherObjects, size: scaled(0.5), effort: 4, scenarios: ["race"] },
  { title: "lost webhooks", play: tryLostWebhook, size: rare, scenarios: ["out-of-order"] },
  { title: "races in other states", play: tryRacesInStates, size: scaled(0.5), scenarios: ["race"], ...OF_STATES },
];
