/** The kinds of trials in the column `expiry`, in their order. */

import type { CellList } from "../listed-phase.ts";
import { tryRetention } from "./retention-trials.ts";

/** These trials use the first copy of the service, because there was the most time to observe its cleanup job. */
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
];
