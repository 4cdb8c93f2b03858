/** The kinds of trials in the column `errors`, in their order. */

import { toPlay } from "../../../plans/planned-trial.ts";
import type { CellList } from "../listed-phase.ts";
import { always, ifKey, ifOnce, keyChecks, RARE, rare, scaled } from "../phase-sizes.ts";
import { errorTrials } from "./candidates.ts";
import { tryDeadlocks, tryDeclines, tryDisconnects, tryOutages, tryThrottles } from "./failure-trials.ts";
import { tryLookups } from "./lookup-trials.ts";
import { tryRateLimit } from "./rate-limit.ts";
import { tryRetryErrors } from "./retry-errors.ts";
import { tryRetryRaces } from "./retry-races.ts";
import { tryErrors, tryLostResponse } from "./step-errors.ts";
import { tryTimeouts } from "./timeout-trials.ts";

export const ERRORS: CellList["phases"] = [
  {
    title: "errors",
    play: tryErrors,
    size: ({ handler, isOnce }) => 2 + toPlay(errorTrials(handler)).length + 2 * Number(isOnce),
    hasOpening: always,
    hasParts: true,
    mayPostpone: true,
    awaitsLateWrites: true,
    testsJob: true,
    scenarios: [
      ...["each-write-refused", "database-errors", "failure-before-effect", "each-reply-lost"],
      ...["each-call-fails", "calls-one-at-a-time", "late-calls-fail", "work-statement-fails", "acknowledged-once"],
    ],
  },
  {
    title: "retries at once after an error",
    play: tryRetryRaces,
    size: ifOnce(1),
    scenarios: ["retries-after-failure"],
  },
  { title: "errors in a retry", play: tryRetryErrors, size: ifOnce(2), effort: 3, scenarios: ["database-errors"] },
  { title: "lookups after an error", play: tryLookups, size: rare, scenarios: ["each-call-fails"] },
  { title: "deadlocks", play: tryDeadlocks, size: scaled(1), scenarios: ["each-write-refused", "database-errors"] },
  {
    title: "throttled calls",
    play: tryThrottles,
    size: ({ calls }) => calls + RARE,
    scenarios: ["provider-throttles"],
  },
  {
    title: "declines",
    play: tryDeclines,
    size: (baseline) => ifOnce(baseline.calls + RARE)(baseline),
    scenarios: ["declined-charge"],
  },
  {
    title: "disconnects",
    play: tryDisconnects,
    size: ifOnce(1),
    scenarios: ["disconnect-during-call", "client-disconnects"],
  },
  { title: "jobs that give up", play: tryOutages, size: ifKey(RARE), scenarios: ["late-calls-fail"] },
  {
    title: "slow providers",
    play: tryTimeouts,
    size: ({ calls }) => calls + RARE,
    effort: 8,
    testsJob: true,
    scenarios: ["processor-faults"],
  },
  {
    title: "lost responses",
    play: tryLostResponse,
    size: () => 1,
    scenarios: ["client-network", "client-disconnects"],
    needsFirstEnvironment: true,
  },
  {
    title: "the service's own rate limit",
    play: tryRateLimit,
    size: ifKey(RARE),
    effort: 8,
    scenarios: ["throttled-clients"],
    needsFirstEnvironment: true,
  },
  { title: "the key after an error", ...keyChecks(true), after: ["checks of the key"] },
];
