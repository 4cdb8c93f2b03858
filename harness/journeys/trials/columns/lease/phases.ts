/** The kinds of trials in the scorecard's column `lease`, in running order. */

import type { CellList } from "../listed-phase.ts";
import { ifKey } from "../phase-sizes.ts";
import { countLeaseTrials } from "./lease-candidates.ts";
import { tryLeaseLength } from "./lease-length.ts";
import { tryExpiredLeases } from "./lease-trials.ts";

export const LEASE: CellList["phases"] = [
  {
    title: "expired leases",
    play: tryExpiredLeases,
    size: ({ handler }) => countLeaseTrials(handler),
    after: ["old keys"],
    testsJob: true,
    scenarios: ["expired-lease", "zombie-wakes-after-takeover", "takeover-race", "work-paused"],
  },
  { title: "abandoned keys", play: tryLeaseLength, size: ifKey(1), after: ["old keys"], scenarios: ["expired-lease"] },
];
