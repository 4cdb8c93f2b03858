/** The kinds of trials in the column `expiry`, in their order. */

import type { CellList } from "../listed-phase.ts";
import { ifKey, RARE } from "../phase-sizes.ts";
import { tryFullStore } from "./full-store.ts";
import { tryRetention } from "./retention-trials.ts";

/**
 * Several copies of the service may run trials in parallel.
 * These trials use the first copy, because it has run the longest, so its cleanup job has most likely been observed.
 */
export const EXPIRY: CellList["phases"] = [
  {
    title: "old keys",
    play: tryRetention,
    size: ({ route, isOnce }) => Number(isOnce && route.request.key !== undefined),
    effort: 3,
    after: ["late repeats"],
    scenarios: ["expired-retention"],
    isBasic: true,
    needsFirstEnvironment: true,
  },
  {
    title: "a full store of keys",
    play: tryFullStore,
    size: ifKey(RARE),
    effort: 8,
    scenarios: ["expired-retention"],
    needsFirstEnvironment: true,
  },
];
