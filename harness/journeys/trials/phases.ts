/**
 * Lists the kinds of trials ("phases") in the order in which they run. A trial repeats one recorded request, races it,
 * or injects a fault. It has no assertions, because the judge compares its result with fault-free baselines.
 *
 * Take the phase "errors" on `POST /orders`, which inserts an order, calls a provider, and commits.
 *
 * 1. route-plans.ts makes a plan for each of these steps, such as "the call fails".
 * 2. own-trials.ts passes each plan to `run.try`, and `play/` executes it.
 *
 * The phases that most often find defects come first, and are grouped into tiers. schedule/ first gives each cell its
 * most telling trials. It then runs one phase on all routes before it starts the next. Work that needs a restart or a
 * new recording comes last.
 *
 * requests/ makes modified copies of a request, keys/ checks the contract, and life/ tests the expiry and release of
 * idempotency keys. To add a kind of trial, write a `Phase` and list it here.
 */

import { tryBatches } from "./batches/batch-trials.ts";
import { tryBounds, tryLostWebhook } from "./bounds/bound-trials.ts";
import { tryFinishedJob } from "./finished-job.ts";
import { tryDifferentOperations } from "./identity/different-operations.ts";
import { tryOtherForms } from "./identity/other-forms.ts";
import { measureIdentity } from "./identity/route-identity.ts";
import { noteRepeatLines } from "./journey-lines.ts";
import { tryLateRepeats, tryOtherPayloads, tryOtherUsers, tryUsedKeys } from "./key-trials.ts";
import { tryExpiredLeases } from "./lease-trials.ts";
import { tryDeadlocks, tryDeclines, tryDisconnects, tryOutages, tryThrottles } from "./life/failure-trials.ts";
import { tryLeaseLength } from "./life/lease-length.ts";
import { tryDatabaseCrash, tryOtherReplica } from "./life/lost-key-trials.ts";
import { tryRetention } from "./life/retention-trials.ts";
import { tryTimeouts } from "./life/timeout-trials.ts";
import { tryLastAllowed, tryLaterRace, tryOtherObjects } from "./limit-trials.ts";
import type { ListedPhase } from "./listed-phase.ts";
import { tryLookups } from "./lookup-trials.ts";
import {
  tryBursts,
  tryDuplicates,
  tryErrors,
  tryKills,
  tryLostResponse,
  tryRepeat,
  tryTellingErrors,
} from "./own-trials.ts";
import { tryPairs } from "./pair-trials.ts";
import { tryRetryErrors } from "./retry-errors.ts";
import { tryRetryRaces } from "./retry-races.ts";
import { trySecondOperation } from "./second-operation.ts";
import { tryRacesInStates, tryRetriesInStates } from "./states/from-states.ts";
import { tryStates } from "./states/state-trials.ts";

interface Tier {
  readonly title: string;
  readonly phases: readonly ListedPhase[];
}

/** The first phases, which run on each route as soon as its baseline is recorded. */
export const OPENING: readonly ListedPhase[] = [
  {
    title: "repeats",
    situation: "retry",
    play: ({ run }) => noteRepeatLines(run).then(() => tryRepeat(run)),
    isBasic: true,
    needsFirstEnvironment: true,
  },
  {
    title: "held duplicates",
    situation: "at-once",
    play: ({ run }, extent) => tryDuplicates(run, extent),
    telling: ({ run }, extent) => tryDuplicates(run, { ...extent, isTelling: true }),
    plays: 6,
    scenarios: [
      ...["orders-of-equal-requests", "duplicates-against-slow-handler", "duplicates-at-completion"],
      ...["retry-while-in-flight", "double-click", "scheduled-run", "work-two-workers"],
    ],
  },
  {
    title: "bursts",
    situation: "at-once",
    play: ({ run }, extent) => tryBursts(run, extent),
    telling: true,
    plays: 2,
    scenarios: ["duplicates-at-once", "double-click", "scheduled-run"],
    isBasic: true,
    needsFirstEnvironment: true,
  },
];

/** The routes of an object share one search, whose checkpoints belong to one environment. */
const OF_STATES = { plays: 4, needsAllRoutes: true, needsFirstEnvironment: true } as const;

const DUPLICATES: readonly ListedPhase[] = [
  ...OPENING,
  {
    title: "late repeats",
    situation: "retry",
    play: tryLateRepeats,
    scenarios: ["retry-after-answer", "resource-used-up"],
    isBasic: true,
  },
  {
    title: "repeats on another replica",
    situation: "retry",
    play: tryOtherReplica,
    scenarios: ["retry-after-answer"],
    isBasic: true,
  },
  {
    title: "other payloads",
    situation: "payload",
    play: tryOtherPayloads,
    telling: true,
    scenarios: ["each-field-changed", "other-payload-after-completion"],
    isBasic: true,
  },
  {
    title: "other users",
    situation: "user",
    play: tryOtherUsers,
    telling: true,
    scenarios: ["same-key-other-caller"],
    isBasic: true,
  },
  {
    title: "keys of other requests",
    situation: "payload",
    play: tryUsedKeys,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    isBasic: true,
  },
  {
    title: "a second operation",
    situation: "retry",
    play: trySecondOperation,
    scenarios: ["same-key-other-route", "same-key-other-resource"],
    isBasic: true,
  },
  // The next three add facts to the route, and the history has only the facts of the first environment.
  {
    title: "the identity",
    situation: "payload",
    play: measureIdentity,
    scenarios: ["each-field-changed"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "different operations",
    situation: "payload",
    play: tryDifferentOperations,
    scenarios: ["missing-key"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  {
    title: "repeats in another form",
    situation: "retry",
    play: tryOtherForms,
    scenarios: ["equal-spellings"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
  { title: "related operations in turn", situation: "retry", play: tryBounds, plays: 1, scenarios: ["same-fact"] },
  { title: "the states of objects", situation: "retry", play: tryStates, scenarios: ["same-fact"], ...OF_STATES },
  {
    title: "repeats in other states",
    situation: "retry",
    play: tryRetriesInStates,
    scenarios: ["same-fact"],
    ...OF_STATES,
  },
  { title: "batches", situation: "retry", play: tryBatches, plays: 0, scenarios: ["equal-spellings"], isBasic: true },
  { title: "finished jobs", situation: "retry", play: tryFinishedJob, scenarios: ["work-paused"] },
  { title: "checks of the key", situation: "retry", ...keyChecks(false) },
];

const RACES: readonly ListedPhase[] = [
  {
    title: "the last allowed request",
    situation: "races",
    play: tryLastAllowed,
    telling: true,
    plays: 8,
    scenarios: ["race"],
  },
  {
    title: "races with other requests",
    situation: "races",
    play: tryPairs,
    needsAllRoutes: true,
    telling: true,
    plays: 16,
    scenarios: ["race", "distinct-keys-at-once", "same-fact", "out-of-order"],
  },
  { title: "races after a first request", situation: "races", play: tryLaterRace, scenarios: ["race"] },
  { title: "races on two objects", situation: "races", play: tryOtherObjects, scenarios: ["race"] },
  { title: "races in other states", situation: "races", play: tryRacesInStates, scenarios: ["race"], ...OF_STATES },
  { title: "lost webhooks", situation: "races", play: tryLostWebhook, plays: 0, scenarios: ["out-of-order"] },
];

const ERRORS: readonly ListedPhase[] = [
  {
    title: "errors",
    situation: "errors",
    play: ({ run }, extent) => tryErrors(run, extent),
    telling: ({ run }, extent) => tryTellingErrors(run, extent),
    plays: 10,
    awaitsLateWrites: true,
    hasFaultsInJob: true,
    scenarios: [
      ...["each-write-refused", "database-errors", "failure-before-effect", "each-reply-lost"],
      ...["each-call-fails", "calls-one-at-a-time", "late-calls-fail", "work-statement-fails", "acknowledged-once"],
    ],
  },
  {
    title: "retries at once after an error",
    situation: "errors",
    play: tryRetryRaces,
    scenarios: ["retries-after-failure"],
  },
  { title: "errors in a retry", situation: "errors", play: tryRetryErrors, scenarios: ["database-errors"] },
  { title: "lookups after an error", situation: "errors", play: tryLookups, scenarios: ["each-call-fails"] },
  { title: "the key after an error", situation: "errors", ...keyChecks(true) },
  {
    title: "lost responses",
    situation: "errors",
    play: ({ run }) => tryLostResponse(run),
    scenarios: ["client-network", "client-disconnects"],
    needsFirstEnvironment: true,
  },
  { title: "deadlocks", situation: "errors", play: tryDeadlocks, scenarios: ["each-write-refused", "database-errors"] },
  { title: "throttled calls", situation: "errors", play: tryThrottles, scenarios: ["provider-throttles"] },
  { title: "declines", situation: "errors", play: tryDeclines, scenarios: ["declined-charge"] },
  {
    title: "disconnects",
    situation: "errors",
    play: tryDisconnects,
    scenarios: ["disconnect-during-call", "client-disconnects"],
  },
  { title: "jobs that give up", situation: "errors", play: tryOutages, scenarios: ["late-calls-fail"] },
  { title: "slow providers", situation: "errors", play: tryTimeouts, scenarios: ["processor-faults"] },
  // Expiry follows the error trials, which reveal the timestamps that must not be moved.
  // It uses the first environment, which has had the most time to observe a cleanup job.
  {
    title: "old keys",
    situation: "expiry",
    play: tryRetention,
    scenarios: ["expired-retention"],
    isBasic: true,
    needsFirstEnvironment: true,
  },
  {
    title: "expired leases",
    situation: "lease",
    play: tryExpiredLeases,
    scenarios: ["expired-lease", "zombie-wakes-after-takeover", "takeover-race", "work-paused"],
  },
  { title: "abandoned keys", situation: "lease", play: tryLeaseLength, scenarios: ["expired-lease"] },
];

const KILLS: ListedPhase = {
  title: "kills",
  situation: "crash",
  play: ({ run }, extent) => tryKills(run, extent),
  hasFaultsInJob: true,
  plays: 10,
  scenarios: ["holder-killed", "holder-lost", "work-killed"],
  restarts: true,
};

const DATABASE_CRASHES: ListedPhase = {
  title: "crashes of the database",
  situation: "crash",
  play: tryDatabaseCrash,
  scenarios: ["database-crash"],
  restarts: true,
};

export const TIERS: readonly Tier[] = [
  { title: "repeats and duplicates", phases: DUPLICATES },
  { title: "races between requests", phases: RACES },
  { title: "errors", phases: ERRORS },
  { title: "kills", phases: [KILLS, DATABASE_CRASHES] },
];

/** Returns the phases of this tier (counted from 0) and of all earlier tiers, which a route may still have to catch up on. */
export function phasesUpTo(tier: number): readonly ListedPhase[] {
  return TIERS.slice(0, tier + 1).flatMap(({ phases }) => phases);
}

export const PHASES = phasesUpTo(TIERS.length - 1);
export const BEFORE_KILLS: readonly ListedPhase[] = PHASES.filter(({ restarts }) => !restarts);

/** The phases with telling trials. A race of two requests goes before a race for a limit, which takes long to prepare. */
export const TELLING = [...DUPLICATES, ...RACES.toReversed(), ...ERRORS].filter(({ telling }) => telling);

/**
 * Creates a phase for the contract checks, which apply `--only` themselves.
 * They run in one environment, because the history may list each scenario only once.
 */
function keyChecks(withFaults: boolean): Omit<ListedPhase, "title" | "situation"> {
  return { play: (route) => route.keyChecks.play(route, { withFaults }), isBasic: true, needsFirstEnvironment: true };
}
