/**
 * The list of each cell of the scorecard: its kinds of trials ("phases"), in their order. A trial repeats one recorded
 * request, races it, or injects a fault. It has no assertions, because the judge compares its result with baselines.
 *
 * Take the cell `errors` of `POST /orders`, which inserts an order, calls a provider, and commits.
 *
 * 1. `size` counts the trials from the steps of the clean play, so the list is known before it begins.
 * 2. route-plans.ts makes a plan for each of these steps, such as "the call fails".
 * 3. own-trials.ts passes each plan to `run.try`, and `play/` executes it.
 * 4. The cell gets its tick when all of its phases have ended. schedule/ decides which cell goes next.
 *
 * requests/ makes modified copies of a request, keys/ checks the contract, and life/ tests the expiry and release of
 * idempotency keys. To add a kind of trial, write a `Phase` and list it here.
 */

import type { SituationId } from "../../model/run/scorecard.ts";
import { burstTrials, errorTrials, heldTrials, jobRaces, killTrials } from "../plans/route-plans.ts";
import { tryBatches } from "./batches/batch-trials.ts";
import { tryBounds, tryLostWebhook } from "./bounds/bound-trials.ts";
import { tryFinishedJob } from "./finished-job.ts";
import { mayMergeOperations, tryDifferentOperations } from "./identity/different-operations.ts";
import { tryOtherForms } from "./identity/other-forms.ts";
import { isWorthMeasuring, measureIdentity } from "./identity/route-identity.ts";
import { noteRepeatLines } from "./journey-lines.ts";
import { tryLateRepeats, tryOtherPayloads, tryOtherUsers, tryUsedKeys } from "./key-trials.ts";
import { countLeaseTrials, tryExpiredLeases } from "./lease-trials.ts";
import { tryDeadlocks, tryDeclines, tryDisconnects, tryOutages, tryThrottles } from "./life/failure-trials.ts";
import { tryLeaseLength } from "./life/lease-length.ts";
import { tryDatabaseCrash, tryOtherReplica } from "./life/lost-key-trials.ts";
import { tryRetention } from "./life/retention-trials.ts";
import { tryTimeouts } from "./life/timeout-trials.ts";
import { tryLastAllowed, tryLaterRace, tryOtherObjects } from "./limit-trials.ts";
import type { CellList, CleanFacts, ListedPhase } from "./listed-phase.ts";
import { tryLookups } from "./lookup-trials.ts";
import { tryBursts, tryDuplicates, tryErrors, tryKills, tryLostResponse, tryRepeat } from "./own-trials.ts";
import { countPairs, tryPairs } from "./pair-trials.ts";
import { tryRetryErrors } from "./retry-errors.ts";
import { tryRetryRaces } from "./retry-races.ts";
import { trySecondOperation } from "./second-operation.ts";
import { tryRacesInStates, tryRetriesInStates } from "./states/from-states.ts";
import { tryStates } from "./states/state-trials.ts";

/** The size of a phase that only few routes get, and whose clean play does not show which. */
const RARE = 0.1;
const rare = (): number => RARE;
const ifOnce = (size: number) => (clean: CleanFacts) => (clean.isOnce ? size : 0);
const ifKey = (size: number) => (clean: CleanFacts) => (clean.hasKey ? size : 0);
const hasJob = ({ handler }: CleanFacts): boolean => handler.points.some(({ at }) => at.isLate);
/** Stands for the further trials that a full run derives from the same steps. */
const scaled = (size: number) => (clean: CleanFacts) => (clean.isQuick ? size : 4 * size);

/** The routes of an object share one search, whose checkpoints belong to one environment. */
const OF_STATES = { needsAllRoutes: true, needsFirstEnvironment: true } as const;

/** The title of the plain repeat, which goes first because its failure explains most others. */
export const REPEATS = "repeats";

const RETRY: CellList["phases"] = [
  {
    title: REPEATS,
    play: ({ run }) => noteRepeatLines(run).then(() => tryRepeat(run)),
    size: () => 1,
    isBasic: true,
    needsFirstEnvironment: true,
  },
  {
    title: "late repeats",
    play: tryLateRepeats,
    size: (clean) => ifOnce(scaled(3)(clean))(clean),
    scenarios: ["retry-after-answer", "resource-used-up"],
    isBasic: true,
  },
  {
    title: "repeats on another replica",
    play: tryOtherReplica,
    size: ifOnce(RARE),
    scenarios: ["retry-after-answer"],
    isBasic: true,
  },
  {
    title: "a second operation",
    play: trySecondOperation,
    size: rare,
    effort: 5,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "repeats in another form",
    play: tryOtherForms,
    size: ({ isOnce }) => (isOnce ? 1 : RARE),
    scenarios: ["equal-spellings"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  { title: "related operations in turn", play: tryBounds, size: rare, effort: 5, scenarios: ["same-fact"] },
  {
    title: "the states of objects",
    play: tryStates,
    size: () => 1,
    effort: 5,
    scenarios: ["same-fact"],
    ...OF_STATES,
  },
  {
    title: "repeats in other states",
    play: tryRetriesInStates,
    size: ifOnce(1),
    scenarios: ["same-fact"],
    ...OF_STATES,
  },
  { title: "batches", play: tryBatches, size: rare, scenarios: ["equal-spellings"], isBasic: true },
  { title: "finished jobs", play: tryFinishedJob, size: rare, scenarios: ["work-paused"] },
  // A scenario is not judged if a trial of its kind has failed.
  { title: "checks of the key", ...keyChecks(false), after: ["bursts", "other users", "different operations"] },
];

const AT_ONCE: CellList["phases"] = [
  {
    title: "held duplicates",
    play: ({ run }, extent) => tryDuplicates(run, extent),
    size: (clean) =>
      RARE +
      heldTrials(clean.handler, clean.handler, clean.isQuick).length +
      (hasJob(clean) ? jobRaces(clean.handler, clean.isQuick).length : 0),
    testsJob: true,
    scenarios: [
      ...["orders-of-equal-requests", "duplicates-against-slow-handler", "duplicates-at-completion"],
      ...["retry-while-in-flight", "double-click", "scheduled-run", "work-two-workers"],
    ],
  },
  {
    title: "bursts",
    play: ({ run }, extent) => tryBursts(run, extent),
    size: ({ handler }) => burstTrials(handler).length,
    scenarios: ["duplicates-at-once", "double-click", "scheduled-run"],
    isBasic: true,
    needsFirstEnvironment: true,
  },
];

/** These share one search for other values, and add facts to the route. So one environment plays them all. */
const PAYLOAD: CellList["phases"] = [
  {
    title: "other payloads",
    play: tryOtherPayloads,
    size: ifKey(2),
    effort: 5,
    scenarios: ["each-field-changed", "other-payload-after-completion"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "keys of other requests",
    play: tryUsedKeys,
    size: ifKey(1),
    effort: 4,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "the identity",
    play: measureIdentity,
    size: ({ route, isQuick }) => Number(isWorthMeasuring(route, isQuick)),
    effort: 5,
    after: ["other users"],
    scenarios: ["each-field-changed"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "different operations",
    play: tryDifferentOperations,
    size: ({ route, hasKey }) => Number(hasKey || mayMergeOperations(route)),
    scenarios: ["missing-key"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
];

const USER: CellList["phases"] = [
  {
    title: "other users",
    play: tryOtherUsers,
    size: ifKey(2),
    effort: 2.5,
    scenarios: ["same-key-other-caller"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
];

/** A race of two requests goes before a race for a limit, which takes long to prepare. */
const RACES: CellList["phases"] = [
  {
    title: "races with other requests",
    play: tryPairs,
    size: ({ route, isQuick, handler }) =>
      RARE +
      countPairs(route, isQuick) * Math.min(heldTrials(handler, handler, isQuick).length, isQuick ? 3 : Infinity),
    effort: 4,
    hasParts: true,
    needsAllRoutes: true,
    scenarios: ["race", "distinct-keys-at-once", "same-fact", "out-of-order"],
  },
  { title: "the last allowed request", play: tryLastAllowed, size: scaled(1), effort: 5, scenarios: ["race"] },
  { title: "races after a first request", play: tryLaterRace, size: rare, effort: 5, scenarios: ["race"] },
  { title: "races on two objects", play: tryOtherObjects, size: scaled(0.5), effort: 4, scenarios: ["race"] },
  { title: "races in other states", play: tryRacesInStates, size: scaled(0.5), scenarios: ["race"], ...OF_STATES },
  { title: "lost webhooks", play: tryLostWebhook, size: rare, scenarios: ["out-of-order"] },
];

const ERRORS: CellList["phases"] = [
  {
    title: "errors",
    play: ({ run }, extent) => tryErrors(run, extent),
    size: ({ handler, isQuick, isOnce }) => 1 + errorTrials(handler, isQuick).length + 2 * Number(isOnce),
    hasParts: true,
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
  { title: "deadlocks", play: tryDeadlocks, size: scaled(0.5), scenarios: ["each-write-refused", "database-errors"] },
  {
    title: "throttled calls",
    play: tryThrottles,
    size: ({ calls }) => calls + RARE,
    scenarios: ["provider-throttles"],
  },
  {
    title: "declines",
    play: tryDeclines,
    size: (clean) => ifOnce(clean.calls + RARE)(clean),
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
    scenarios: ["processor-faults"],
  },
  {
    title: "lost responses",
    play: ({ run }) => tryLostResponse(run),
    size: () => 1,
    scenarios: ["client-network", "client-disconnects"],
    needsFirstEnvironment: true,
  },
  { title: "the key after an error", ...keyChecks(true), after: ["checks of the key"] },
];

const CRASH: CellList["phases"] = [
  {
    title: "kills",
    play: ({ run }, extent) => tryKills(run, extent),
    size: ({ handler, isQuick, isOnce }) =>
      RARE + killTrials(handler, isQuick, { isOnce, stops: new Set(), records: [] }).length,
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

const LEASE: CellList["phases"] = [
  {
    title: "expired leases",
    play: tryExpiredLeases,
    size: ({ handler, isQuick }) => countLeaseTrials(handler, isQuick),
    after: ["old keys"],
    testsJob: true,
    scenarios: ["expired-lease", "zombie-wakes-after-takeover", "takeover-race", "work-paused"],
  },
  { title: "abandoned keys", play: tryLeaseLength, size: ifKey(1), after: ["old keys"], scenarios: ["expired-lease"] },
];

/** It uses the first environment, which has had the most time to observe a cleanup job. */
const EXPIRY: CellList["phases"] = [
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

/**
 * Repeats and races have found most failures in real products. An error reveals the timestamps that must not be moved,
 * and the kills that would leave the same state.
 */
export const CELLS: Readonly<Record<SituationId, CellList>> = {
  retry: { worth: 3, phases: RETRY },
  "at-once": { worth: 6, phases: AT_ONCE },
  user: { worth: 1, phases: USER },
  payload: { worth: 1, phases: PAYLOAD },
  races: { worth: 8, follows: ["held duplicates", "bursts"], phases: RACES },
  errors: { worth: 3, follows: ["held duplicates", "bursts"], phases: ERRORS },
  expiry: { worth: 0.5, follows: ["errors", "retries at once after an error"], phases: EXPIRY },
  lease: { worth: 1, follows: ["held duplicates", "bursts", "errors"], phases: LEASE },
  crash: { worth: 2, follows: ["errors"], phases: CRASH },
};

/** All phases, cell by cell. */
export const PHASES: readonly ListedPhase[] = Object.entries(CELLS).flatMap(([situation, { phases }]) =>
  phases.map((one) => ({ ...one, situation: situation as SituationId })),
);

/**
 * Creates a phase for the contract checks, which apply `--only` themselves.
 * They run in one environment, because the history may list each scenario only once.
 */
function keyChecks(withFaults: boolean): Omit<ListedPhase, "title" | "situation"> {
  return {
    play: (route) => route.keyChecks.play(route, { withFaults }),
    size: ({ route }) => (route.request.key === undefined ? 0 : withFaults ? 1 : 4),
    isBasic: true,
    needsFirstEnvironment: true,
  };
}
