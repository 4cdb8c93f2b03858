/** Lists the candidate repairs for each invariant. The report shows the first one that the evidence supports. */

import type { InvariantId } from "../../../../model/run/invariant.ts";
import type { Repair } from "../repair.ts";
import {
  doNotReplayFailures,
  endClaimOnError,
  expireClaims,
  resumeAfterErrors,
  retryAfterThrottling,
  shortenClaims,
} from "./blocked-keys.ts";
import { keyPerOperation, noCallOnReplay, recordEachCall } from "./calls.ts";
import { claimBeforeWriting, handleDuplicateCollision } from "./collisions.ts";
import { surviveDisconnect } from "./disconnect.ts";
import { expectEarlyEvents } from "./early-events.ts";
import { commitWritesTogether } from "./footprints.ts";
import {
  durableKeys,
  keepKeysLonger,
  keysSurviveDeployment,
  recogniseRetries,
  scopeByAccount,
  shareKeys,
  stripInternalHeaders,
} from "./forgotten-keys.ts";
import {
  compareBeforeTakeover,
  compareExactNumbers,
  comparePayloads,
  scopeByCaller,
  scopeByEndpoint,
  scopeByResource,
} from "./identity.ts";
import { commitKeyWithEffect, confirmAfterCommit, findEarlierEffect, resumeAfterFailure } from "./interruptions.ts";
import {
  checkTheLimit,
  claimEachItem,
  commitStateWithEffect,
  guardTheWrite,
  leaveFailedWorkOpen,
  providerKeyFromItem,
  refuseBeforeWriting,
  sayDoneWhenDone,
  skipWhatIsDone,
  updateInPlace,
} from "./keyless.ts";
import { repeatableRedisWrite, restartTransaction } from "./library-retries.ts";
import { guardInOwnStore } from "./other-stores.ts";
import { keepKeysUnderOverload } from "./overload.ts";
import { countOnce, keepThePromise, parkPoisonMessages } from "./promises.ts";
import {
  askTheProvider,
  confirmOnlyCharges,
  redoAllAfterDecline,
  retryThrottledCall,
  stableProviderKey,
  storeTheDecline,
} from "./provider.ts";
import { atomicClaim, atomicTakeover, fenceStalledWork, releaseOwnClaim } from "./races.ts";
import { refundOnce, refundUntilDone } from "./refunds.ts";
import { acknowledgeAfterCommit, applyOnlyNewerEvents, lockTheObject, oneEffectPerObject } from "./related.ts";
import { keyBeforeBusinessRules, refusalKeepsRecord, replayFirstResponse } from "./responses.ts";
import { caseSensitiveKeys, separateKeySuffixes, storeWholeKeys } from "./similar-keys.ts";
import { claimJobOnce, enqueueWithCommit, finishJobLast, makeJobRepeatable, readUnsentEvents } from "./work.ts";

const WORK = [readUnsentEvents, enqueueWithCommit, finishJobLast, claimJobOnce, makeJobRepeatable];
const DUPLICATED = [
  restartTransaction,
  repeatableRedisWrite,
  ...WORK,
  keepKeysUnderOverload,
  releaseOwnClaim,
  stripInternalHeaders,
  scopeByAccount,
  comparePayloads,
  keysSurviveDeployment,
  durableKeys,
  shareKeys,
  recogniseRetries,
  keepKeysLonger,
  fenceStalledWork,
  atomicTakeover,
  atomicClaim,
  surviveDisconnect,
  commitKeyWithEffect,
  findEarlierEffect,
];
const SCOPES = [scopeByCaller, scopeByEndpoint, scopeByResource];
const PAYLOADS = [compareExactNumbers, comparePayloads, shareKeys];
const KEYS = [caseSensitiveKeys, storeWholeKeys, separateKeySuffixes];
const LOST = [
  restartTransaction,
  ...WORK,
  ...SCOPES,
  compareExactNumbers,
  comparePayloads,
  refusalKeepsRecord,
  compareBeforeTakeover,
  ...KEYS,
  confirmOnlyCharges,
  redoAllAfterDecline,
  guardInOwnStore,
  commitKeyWithEffect,
  commitWritesTogether,
  resumeAfterFailure,
  confirmAfterCommit,
];
const CALLS = [keyPerOperation, noCallOnReplay, recordEachCall];
const PROVIDER = [storeTheDecline, stableProviderKey, surviveDisconnect, askTheProvider];
const REFUSED = [
  refusalKeepsRecord,
  ...KEYS,
  claimBeforeWriting,
  handleDuplicateCollision,
  shareKeys,
  keyBeforeBusinessRules,
  replayFirstResponse,
];
const BLOCKED = [storeWholeKeys, endClaimOnError, expireClaims];
const AFTER_FAULT = [providerKeyFromItem, commitStateWithEffect, leaveFailedWorkOpen];

const REPAIRS: Readonly<Record<InvariantId, readonly Repair[]>> = {
  "consumed-once": DUPLICATED,
  "acknowledged-message-has-its-effect": LOST,
  "poison-does-not-block": [parkPoisonMessages],
  "same-fact-counts-once": [oneEffectPerObject, lockTheObject, acknowledgeAfterCommit],
  "once-per-object": [refuseBeforeWriting, skipWhatIsDone, guardTheWrite, ...AFTER_FAULT, sayDoneWhenDone],
  "each-item-once": [skipWhatIsDone, claimEachItem, ...AFTER_FAULT],
  "race-ends-as-sequence": [checkTheLimit, refuseBeforeWriting, guardTheWrite, updateInPlace],
  "ends-as-clean-sequence": [],
  "any-order-same-state": [
    expectEarlyEvents,
    oneEffectPerObject,
    lockTheObject,
    applyOnlyNewerEvents,
    acknowledgeAfterCommit,
  ],
  "equal-times-same-state": [],
  "at-most-one-effect": DUPLICATED,
  "totals-count-once": [
    restartTransaction,
    repeatableRedisWrite,
    ...WORK,
    redoAllAfterDecline,
    guardInOwnStore,
    findEarlierEffect,
    recogniseRetries,
    countOnce,
    commitWritesTogether,
    confirmAfterCommit,
  ],
  "acknowledged-effect-exists": LOST,
  "no-effect-without-acceptance": [
    restartTransaction,
    compareBeforeTakeover,
    commitKeyWithEffect,
    resumeAfterFailure,
    countOnce,
  ],
  "refusal-is-true": [retryThrottledCall, ...REFUSED, resumeAfterFailure],
  "effect-matches-answer": [],
  "one-downstream-operation": [...CALLS, ...PROVIDER],
  "no-blind-reexecution": PROVIDER,
  "failure-is-refunded": [refundOnce, refundUntilDone],
  "atomic-record-and-effect": [restartTransaction, storeWholeKeys, commitKeyWithEffect],
  "replay-is-identical": [restartTransaction, replayFirstResponse],
  "replay-is-marked": [keepThePromise],
  "no-replay-across-mismatch": [...PAYLOADS, refusalKeepsRecord],
  "equal-requests-replay": [],
  "every-outcome-field-is-fingerprinted": [...PAYLOADS, refusalKeepsRecord],
  "scopes-are-isolated": SCOPES,
  "distinct-keys-stay-distinct": KEYS,
  "missing-key-is-rejected": [keepThePromise],
  "malformed-key-is-rejected": [keepThePromise],
  "internal-markers-are-inert": [],
  "conflict-only-while-in-flight": [...BLOCKED, replayFirstResponse],
  "conflict-invites-retry": [keepThePromise],
  "duplicates-get-a-promised-answer": REFUSED,
  "original-survives-rejection": [refusalKeepsRecord],
  "error-policy-is-kept": [endClaimOnError, doNotReplayFailures],
  "once-completed-always-completed": REFUSED,
  "every-key-resolves": [
    retryThrottledCall,
    retryAfterThrottling,
    doNotReplayFailures,
    resumeAfterErrors,
    shortenClaims,
    ...BLOCKED,
  ],
  "single-takeover": [],
  "zombie-is-fenced": [],
  "duplicates-cause-no-server-error": [
    doNotReplayFailures,
    claimBeforeWriting,
    handleDuplicateCollision,
    storeWholeKeys,
  ],
  "unrelated-keys-are-unaffected": [],
  "owner-rules-hold": [],
  "service-recovers": [],
  "retention-is-kept": [],
};

export const allRepairs: readonly Repair[] = [...new Set(Object.values(REPAIRS).flat())];

export function repairsFor(invariant: string): readonly Repair[] {
  return REPAIRS[invariant as InvariantId] ?? [];
}
