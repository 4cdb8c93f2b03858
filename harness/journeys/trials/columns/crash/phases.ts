/** The kinds of trials in the column `crash`, in their order. */

import { toPlay } from "../../../plans/planned-trial.ts";
import type { CellList } from "../listed-phase.ts";
import { RARE } from "../phase-sizes.ts";
import { killTrials } from "./candidates.ts";
import { tryDatabaseCrash } from "./database-crash.ts";
import { tryKills } from "./kills.ts";

export const CRASH: CellList["phases"] = [
  {
    title: "kills",
    play: tryKills,
    size: ({ handler, isQuick, isOnce }) =>
      RARE + toPlay(killTrials(handler, isQuick, { isOnce, stops: new Set(), records: [] })).length,
    testsJob: true,
    scenarios: ["holder-killed", "holder-lost", "work-killed"],
    restarts: true,
  },
  {
    title: "crashes of the database",
    play: tryDatabaseCrash,
    size: ({ isOnce, isQuick }) => Number(isOnce && !isQuick),
    scenarios: ["database-crash"],
    restarts: true,
  },
];
