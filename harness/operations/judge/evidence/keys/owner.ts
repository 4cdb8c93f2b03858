/** Finds the owner of a key (its first success), and the attempts that were sent after the owner's response. */

import { remembered } from "../../../../core/remembered.ts";
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { isSuccess, type RecordedResponse, withinRetention } from "../../../../model/run/responses.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import { refusesExpiredSignature } from "../excuses/expired-signature.ts";
import { ABOUT_THE_CALLER, explanationOf } from "../excuses/explanation.ts";
import { oncePerHistory } from "../once.ts";
import { otherResponse } from "../responses/response-difference.ts";
import { ownerOf } from "./key-group.ts";
import { requestOf } from "./key-scope.ts";

/** A key whose request was acknowledged. */
export interface OwnedKey {
  readonly group: KeyGroup;
  /** The success that was received first. */
  readonly owner: RecordedResponse;
  /**
   * The retries of the same request after the first success, within the retention. Excludes responses unrelated to the
   * key, such as rate limits. Also excludes attempts with an injected failure, because no contract says whether they
   * fail or get the replay.
   */
  readonly later: readonly RecordedResponse[];
}

export function ownedKey(history: History, group: KeyGroup): OwnedKey | null {
  return remembered(keysIn(history), group, () => workedOut(history, group));
}

const keysIn = oncePerHistory((): Map<KeyGroup, OwnedKey | null> => new Map());

function workedOut(history: History, group: KeyGroup): OwnedKey | null {
  const { contract } = history;
  const attempts = withinRetention(contract, group);
  const owner = ownerOf(history, group);
  if (owner === null) return null;
  const request = requestOf(contract, owner.attempt);
  const later = attempts.filter(
    (one): one is RecordedResponse =>
      one.invokedAt > owner.completedAt &&
      one.attempt.condition !== "fails" &&
      requestOf(contract, one.attempt) === request &&
      isAboutItsKey(history, one),
  );
  return { group, owner, later };
}

/** Whether the response shows the state of the key. Server errors, rate limits, and authentication errors do not. */
export function isAboutItsKey(history: History, recorded: Recorded): recorded is RecordedResponse {
  const { outcome } = recorded;
  return (
    outcome.kind === "responded" &&
    meantStatus(outcome) < 500 &&
    explanationOf(history, recorded, ABOUT_THE_CALLER) === null &&
    !refusesExpiredSignature(history, recorded)
  );
}

/** Describes how a retry's response differs from the key's first success (`owner`). Null if it does not differ. */
export function deviation(
  history: History,
  owner: RecordedResponse,
  later: RecordedResponse,
): { readonly what: string; readonly expected: string; readonly actual: string } | null {
  const isAcknowledged: boolean = isSuccess(history, later);
  if (isAcknowledged) return otherResponse(owner.outcome, later.outcome, history.contract);
  return { what: "status", expected: String(owner.outcome.status), actual: String(later.outcome.status) };
}
