/** The kinds of trials in the column `at once`, in their order. */

import { toPlay } from "../../../plans/planned-trial.ts";
import { burstTrials, heldTrials } from "../../../plans/route-plans.ts";
import type { CellList } from "../listed-phase.ts";
import { always, hasJob, RARE } from "../phase-sizes.ts";
import { jobRaces } from "./candidates.ts";
import { tryBursts, tryDuplicates } from "./duplicates.ts";

export const AT_ONCE: CellList["phases"] = [
  {
    title: "held duplicates",
    play: tryDuplicates,
    size: (baseline) =>
      RARE +
      toPlay(heldTrials(baseline.handler, baseline.handler, baseline.isQuick)).length +
      (hasJob(baseline) ? toPlay(jobRaces(baseline.handler, baseline.isQuick)).length : 0),
    hasOpening: always,
    testsJob: true,
    scenarios: [
      ...["orders-of-equal-requests", "duplicates-against-slow-handler", "duplicates-at-completion"],
      ...["retry-while-in-flight", "double-click", "scheduled-run", "work-two-workers"],
    ],
  },
  {
    title: "bursts",
    play: tryBursts,
    size: ({ handler }) => burstTrials(handler).length,
    // If no proxy can pause the request's writes, as with SQLite, only bursts of concurrent requests can find a race.
    // So the bursts then run early, in the first round of trials over all routes.
    hasOpening: ({ handler }) => !handler.points.some(({ at }) => at.statement && at.kind === "write"),
    scenarios: ["duplicates-at-once", "double-click", "scheduled-run"],
    isBasic: true,
    needsFirstEnvironment: true,
  },
];
