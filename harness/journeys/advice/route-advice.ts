/** Picks the fix to suggest for a failed trial. A rule applies only if the trace shows its pattern. */

import { isGenerated } from "../../model/run/generated-plan.ts";
import { fittedToStatements } from "../../report/failures/without-sql.ts";
import type { FailedTrial } from "./failed-trial.ts";
import { batchRepair } from "./repairs/batches.ts";
import { boundRepair } from "./repairs/bounds.ts";
import {
  blindRetry,
  ignoredLookupError,
  racingProviderKeys,
  unscopedProviderKey,
  unstableProviderKey,
} from "./repairs/calls.ts";
import { storedError, sweptClaim } from "./repairs/claims.ts";
import { eagerCleanup } from "./repairs/eager-cleanup.ts";
import { earlyEvent, lateEvent } from "./repairs/events.ts";
import {
  earlyAcknowledgement,
  jobEndedFirst,
  repeatedByErrorPath,
  secondDatabase,
  severalTransactions,
  swallowedError,
  writeBesideTransaction,
} from "./repairs/faults.ts";
import { identityRepair } from "./repairs/identity.ts";
import { jobEndsApart, jobIgnoresKey } from "./repairs/jobs.ts";
import { ignoredConflict, ignoredKeyError, withWholeClaim } from "./repairs/key-layer.ts";
import { keyLifeRepair } from "./repairs/key-life.ts";
import {
  deletedKey,
  endlessLock,
  keyAfterWork,
  keyBeforeWork,
  keyInRedis,
  keyOfCredential,
  partialKey,
  usedKey,
} from "./repairs/keys.ts";
import { lostRecord, unsavedRecord } from "./repairs/lost-records.ts";
import { openTransactionRepair } from "./repairs/open-transaction.ts";
import { doubleTakeover, expiredLease, readBesideWrite, releasedLock, unlockedRead } from "./repairs/races.ts";
import { leftByRefusal, refusalAsError, uncaughtConflict } from "./repairs/refusals.ts";
import {
  finishedJobTaken,
  ignoredGuard,
  keysInMemory,
  lateKeyInMemory,
  limitBeforeKey,
  recognisedRepeat,
  unguardedRepeat,
  unrecordedRequest,
} from "./repairs/repeats.ts";
import {
  misleadingReplay,
  regeneratedResult,
  storedRefusal,
  unknownAsDecline,
  unlockedByLoser,
  unstoredId,
} from "./repairs/responses.ts";
import type { Repair, Seen } from "./repairs/seen.ts";
import { racingFunctions } from "./repairs/stored-functions.ts";
import { lastTakeover, takeoverByOtherPayload, unfinishedKey } from "./repairs/takeovers.ts";

type Rule = (seen: Seen) => Repair | undefined;

/** The rules that suggest fixes, for each kind of trial. The first matching rule wins. */
const RULES: Readonly<Record<FailedTrial["route"]["disturbance"], readonly Rule[]>> = {
  repeat: [
    limitBeforeKey,
    leftByRefusal,
    refusalAsError,
    uncaughtConflict,
    finishedJobTaken,
    keyOfCredential,
    deletedKey,
    lostRecord,
    recognisedRepeat,
    ignoredGuard,
    keysInMemory,
    jobIgnoresKey,
    unrecordedRequest,
    unguardedRepeat,
  ],
  race: [
    unlockedByLoser,
    deletedKey,
    lostRecord,
    racingProviderKeys,
    expiredLease,
    releasedLock,
    readBesideWrite,
    unlockedRead,
    ignoredGuard,
    racingFunctions,
    lateKeyInMemory,
    ignoredConflict,
  ],
  order: [earlyEvent, lateEvent],
  fault: [
    ignoredLookupError,
    ignoredKeyError,
    doubleTakeover,
    unstableProviderKey,
    deletedKey,
    lostRecord,
    blindRetry,
    repeatedByErrorPath,
    storedError,
    endlessLock,
    earlyAcknowledgement,
    jobEndedFirst,
    jobEndsApart,
    keyInRedis,
    keyBeforeWork,
    keyAfterWork,
    unsavedRecord,
    swallowedError,
    severalTransactions,
    secondDatabase,
    ignoredConflict,
  ],
  "other-request": [unscopedProviderKey, partialKey, usedKey, deletedKey, lostRecord],
};

/** The rules for a trial that went wrong only in its final retry, which points to a lost or unsaved idempotency key. */
const OF_FINAL_REPEAT: readonly Rule[] = [deletedKey, lostRecord];
/** The further ones after a fault. */
const OF_UNSAVED_KEY: readonly Rule[] = [ignoredKeyError, keyInRedis, keyAfterWork, unsavedRecord];

/** The rules whose pattern may show in any kind of trial. */
const OF_RESPONSES: readonly Rule[] = [
  storedRefusal,
  unknownAsDecline,
  unstoredId,
  misleadingReplay,
  regeneratedResult,
];

/** The rules for sequences of faults. The other fault rules assume that only the first request had a fault. */
const OF_SEQUENCE: readonly Rule[] = [
  takeoverByOtherPayload,
  (seen) => (seen.violation.harm === "twice" ? expiredLease(seen) : undefined),
  unstableProviderKey,
  storedError,
  lastTakeover,
  deletedKey,
  lostRecord,
];

export function repairOf(seen: Seen): Repair | undefined {
  const { history } = seen;
  // Only the owner knows which write a rule is about.
  if (seen.violation.rule) return undefined;
  if (seen.violation.kind === "open-transaction") return openTransactionRepair(seen);
  if (seen.trial.end.bound) return boundRepair(seen, seen.trial.end.bound);
  if (seen.trial.plan?.cleanup) return eagerCleanup(seen);
  if (seen.trial.plan?.batch) return batchRepair(seen, seen.trial.plan.batch);
  if (history.trace === undefined || history.trace.isCut) return undefined;
  const matched = rulesFor(seen).reduce<Repair | undefined>((earlier, rule) => earlier ?? rule(seen), undefined);
  const repair = withWholeClaim(seen, matched);
  const statements = seen.statements.map(({ step }) => step.text);
  return repair && history.trace.unseen === undefined
    ? { ...repair, ...fittedToStatements(repair, statements) }
    : repair;
}

function rulesFor({ trial: { words, fault, plan }, route }: Seen): readonly Rule[] {
  const kills = plan?.steps.filter((step) => step.do === "fail" && step.fault.id === "kill") ?? [];
  const isSequence = kills.length > 1 || (isGenerated(plan) && plan.kind === "fault" && plan.steps.length > 1);
  const ofTrial = isSequence ? OF_SEQUENCE : RULES[route.disturbance];
  const rules = route.trial === words ? ofTrial : [...OF_FINAL_REPEAT, ...(fault ? OF_UNSAVED_KEY : [])];
  // Skip `keyLifeRepair` for fuzzed trials.
  // It assumes that the route handles plain errors correctly, which the fuzzer has not checked.
  const ofKeyLife = isGenerated(plan) ? [] : [keyLifeRepair];
  return [unfinishedKey, writeBesideTransaction, identityRepair, ...OF_RESPONSES, ...ofKeyLife, sweptClaim, ...rules];
}
