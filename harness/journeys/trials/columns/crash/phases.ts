/** The kinds of trials in the column `crash`, in their order. */

import { toPlay } from "../../../plans/planned-trial.ts";
import type { CellList } from "../listed-phase.ts";
import { ifOnce, RARE } from "../phase-sizes.ts";
import { killTrials } from "./candidates.ts";
import { getsDatabaseCrash, tryDatabaseCrash } from "./database-crash.ts";
import { tryEviction } from "./eviction.ts";
import { tryKills } from "./kills.ts";

export const CRASH: CellList["phases"] = [
  {
    title: "evicted keys",
    play: tryEviction,
    size: ifOnce(RARE),
    scenarios: ["store-evicts"],
  },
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
    size: ({ route, isQuick }) => Number(getsDatabaseCrash(route, isQuick)),
    scenarios: ["database-crash"],
    restarts: true,
  },
];
