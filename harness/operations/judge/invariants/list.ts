/** Every invariant of operations under its id. `INVARIANT_IDS` in invariant.ts holds the ids in the order of the report. */

import { INVARIANT_IDS, type Invariant, type InvariantId, JOURNEY_INVARIANT } from "../../../model/run/invariant.ts";
import { acknowledgedEffectExists } from "./acknowledged-effect-exists.ts";
import { acknowledgedMessageHasItsEffect } from "./acknowledged-message-has-its-effect.ts";
import { anyOrderSameState } from "./any-order-same-state.ts";
import { atMostOneEffect } from "./at-most-one-effect.ts";
import { atomicRecordAndEffect } from "./atomic-record-and-effect.ts";
import { conflictInvitesRetry } from "./conflict-invites-retry.ts";
import { conflictOnlyWhileInFlight } from "./conflict-only-while-in-flight.ts";
import { consumedOnce } from "./consumed-once.ts";
import { distinctKeysStayDistinct } from "./distinct-keys-stay-distinct.ts";
import { duplicatesCauseNoServerError } from "./duplicates-cause-no-server-error.ts";
import { duplicatesGetAPromisedAnswer } from "./duplicates-get-a-promised-answer.ts";
import { eachItemOnce } from "./each-item-once.ts";
import { effectMatchesAnswer } from "./effect-matches-answer.ts";
import { equalRequestsReplay } from "./equal-requests-replay.ts";
import { equalTimesSameState } from "./equal-times-same-state.ts";
import { errorPolicyIsKept } from "./error-policy-is-kept.ts";
import { everyKeyResolves } from "./every-key-resolves.ts";
import { everyOutcomeFieldIsFingerprinted } from "./every-outcome-field-is-fingerprinted.ts";
import { failureIsRefunded } from "./failure-is-refunded.ts";
import { internalMarkersAreInert } from "./internal-markers-are-inert.ts";
import { malformedKeyIsRejected } from "./malformed-key-is-rejected.ts";
import { missingKeyIsRejected } from "./missing-key-is-rejected.ts";
import { noBlindReexecution } from "./no-blind-reexecution.ts";
import { noEffectWithoutAcceptance } from "./no-effect-without-acceptance.ts";
import { noReplayAcrossMismatch } from "./no-replay-across-mismatch.ts";
import { onceCompletedAlwaysCompleted } from "./once-completed-always-completed.ts";
import { oncePerObject } from "./once-per-object.ts";
import { oneDownstreamOperation } from "./one-downstream-operation.ts";
import { originalSurvivesRejection } from "./original-survives-rejection.ts";
import { ownerRulesHold } from "./owner-rules-hold.ts";
import { poisonDoesNotBlock } from "./poison-does-not-block.ts";
import { raceEndsAsSequence } from "./race-ends-as-sequence.ts";
import { refusalIsTrue } from "./refusal-is-true.ts";
import { replayIsIdentical } from "./replay-is-identical.ts";
import { replayIsMarked } from "./replay-is-marked.ts";
import { retentionIsKept } from "./retention-is-kept.ts";
import { sameFactCountsOnce } from "./same-fact-counts-once.ts";
import { scopesAreIsolated } from "./scopes-are-isolated.ts";
import { serviceRecovers } from "./service-recovers.ts";
import { singleTakeover } from "./single-takeover.ts";
import { totalsCountOnce } from "./totals-count-once.ts";
import { unrelatedKeysAreUnaffected } from "./unrelated-keys-are-unaffected.ts";
import { zombieIsFenced } from "./zombie-is-fenced.ts";

const byId: Readonly<Record<Exclude<InvariantId, typeof JOURNEY_INVARIANT.id>, Invariant>> = {
  "consumed-once": consumedOnce,
  "acknowledged-message-has-its-effect": acknowledgedMessageHasItsEffect,
  "poison-does-not-block": poisonDoesNotBlock,
  "same-fact-counts-once": sameFactCountsOnce,
  "any-order-same-state": anyOrderSameState,
  "equal-times-same-state": equalTimesSameState,
  "once-per-object": oncePerObject,
  "each-item-once": eachItemOnce,
  "race-ends-as-sequence": raceEndsAsSequence,
  "at-most-one-effect": atMostOneEffect,
  "totals-count-once": totalsCountOnce,
  "acknowledged-effect-exists": acknowledgedEffectExists,
  "no-effect-without-acceptance": noEffectWithoutAcceptance,
  "refusal-is-true": refusalIsTrue,
  "effect-matches-answer": effectMatchesAnswer,
  "one-downstream-operation": oneDownstreamOperation,
  "failure-is-refunded": failureIsRefunded,
  "no-blind-reexecution": noBlindReexecution,
  "atomic-record-and-effect": atomicRecordAndEffect,
  "replay-is-identical": replayIsIdentical,
  "replay-is-marked": replayIsMarked,
  "no-replay-across-mismatch": noReplayAcrossMismatch,
  "equal-requests-replay": equalRequestsReplay,
  "every-outcome-field-is-fingerprinted": everyOutcomeFieldIsFingerprinted,
  "scopes-are-isolated": scopesAreIsolated,
  "distinct-keys-stay-distinct": distinctKeysStayDistinct,
  "missing-key-is-rejected": missingKeyIsRejected,
  "malformed-key-is-rejected": malformedKeyIsRejected,
  "internal-markers-are-inert": internalMarkersAreInert,
  "conflict-only-while-in-flight": conflictOnlyWhileInFlight,
  "conflict-invites-retry": conflictInvitesRetry,
  "duplicates-get-a-promised-answer": duplicatesGetAPromisedAnswer,
  "original-survives-rejection": originalSurvivesRejection,
  "error-policy-is-kept": errorPolicyIsKept,
  "once-completed-always-completed": onceCompletedAlwaysCompleted,
  "every-key-resolves": everyKeyResolves,
  "single-takeover": singleTakeover,
  "zombie-is-fenced": zombieIsFenced,
  "service-recovers": serviceRecovers,
  "duplicates-cause-no-server-error": duplicatesCauseNoServerError,
  "unrelated-keys-are-unaffected": unrelatedKeysAreUnaffected,
  "retention-is-kept": retentionIsKept,
  "owner-rules-hold": ownerRulesHold,
};

export const invariants: readonly Invariant[] = INVARIANT_IDS.flatMap((id) =>
  id === JOURNEY_INVARIANT.id ? [] : byId[id],
);
