/** The kinds of trials in the scorecard's column `lease`, in running order. */

import { leasePoints } from "../../../plans/lease-plans.ts";
import type { CellList } from "../listed-phase.ts";
import { tryCrossedLeases } from "../payload/crossed-trials.ts";
import { ifKey, ifOnce, RARE } from "../phase-sizes.ts";
import { countLeaseTrials } from "./lease-candidates.ts";
import { tryLeaseLength } from "./lease-length.ts";
import { tryExpiredLeases } from "./lease-trials.ts";
import { tryOwnTimeout } from "./own-timeout.ts";

export const LEASE: CellList["phases"] = [
  {
    title: "expired leases",
    play: tryExpiredLeases,
    size: ({ handler }) => countLeaseTrials(handler),
    after: ["old keys"],
    testsJob: true,
    scenarios: ["expired-lease", "zombie-wakes-after-takeover", "takeover-race", "work-paused"],
  },
  {
    title: "other requests after a lease",
    play: tryCrossedLeases,
    size: ({ hasKey, handler }) => Number(hasKey && leasePoints(handler, false).length > 0),
    after: ["other payloads"],
    scenarios: ["expired-lease"],
    needsFirstEnvironment: true,
  },
  { title: "timeouts of the service", play: tryOwnTimeout, size: ifOnce(RARE), scenarios: ["expired-lease"] },
  { title: "abandoned keys", play: tryLeaseLength, size: ifKey(1), after: ["old keys"], scenarios: ["expired-lease"] },
];
