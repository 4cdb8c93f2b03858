/** Finds responses that certainly mean "in progress", together with all attempts that used the same key. */

import { grouped } from "../../../../core/grouped.ts";
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { excusedSkip, undocumented, type Verdict } from "../../../../model/run/invariant.ts";
import {
  isAlwaysNewAgain,
  isConflict,
  isMismatch,
  isSuccess,
  isValidationError,
  type RecordedResponse,
  withinRetention,
} from "../../../../model/run/responses.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { oncePerHistory } from "../once.ts";
import { keyText, requestOf } from "./key-scope.ts";

/**
 * All attempts with one key text, across all users and endpoints. The grouping deliberately ignores the service's key
 * scopes.
 */
export interface KeyUse {
  readonly key: string;
  /** In order of invocation. */
  readonly attempts: readonly Recorded[];
  /** All attempts are the same request from one caller to one endpoint, so no response can mean a mismatch. */
  readonly standsForOne: boolean;
  readonly conflicts: readonly RecordedResponse[];
  readonly others: readonly Recorded[];
}

/** Returns a skip verdict if the contract defines no "in progress" response, and otherwise null. */
export function withoutConflicts({ inFlight: { answers } }: Contract): Verdict | null {
  if (answers === "undocumented") return undocumented("the response to a duplicate in flight");
  if (answers.length > 0) return null;
  return excusedSkip(
    'by the contract a duplicate waits for the running request and never gets an "in progress" response',
    "not-promised",
  );
}

export const keyUses = oncePerHistory((history): readonly KeyUse[] => {
  const byText = grouped(history.groups, ({ key }) => keyText(history.contract, key));
  const shared = attemptsByText(history, byText);
  return [...byText].map(([key, groups]) => keyUse(history, key, groups, shared.get(key) ?? groups[0]?.attempts ?? []));
});

/** Merges the attempts, in order, for each key that several groups use. */
function attemptsByText(
  { contract, attempts }: History,
  groupsByText: ReadonlyMap<string, readonly KeyGroup[]>,
): ReadonlyMap<string, readonly Recorded[]> {
  const byText = new Map<string, Recorded[]>();
  for (const [text, groups] of groupsByText) if (groups.length > 1) byText.set(text, []);
  if (byText.size === 0) return byText;
  for (const recorded of attempts) {
    const { key } = recorded.attempt;
    if (key !== null) byText.get(keyText(contract, key))?.push(recorded);
  }
  return byText;
}

function keyUse(history: History, key: string, groups: readonly KeyGroup[], attempts: readonly Recorded[]): KeyUse {
  const standsForOne = isOneRequest(history, groups);
  const isTold = standsForOne || tellsOtherRequests(history.contract, groups);
  const [first] = attempts;
  const conflicts: RecordedResponse[] = [];
  const others: Recorded[] = [];
  for (const recorded of attempts) {
    const isCertain =
      isTold &&
      isCertainConflict(history, standsForOne, recorded) &&
      !mayBeTurnedDownAsOld(history.contract, first, recorded);
    if (isCertain) conflicts.push(recorded);
    else others.push(recorded);
  }
  return { key, attempts, standsForOne, conflicts, others };
}

function isOneRequest({ contract }: History, groups: readonly KeyGroup[]): boolean {
  const [first] = groups;
  const [kind] = first?.kinds ?? [];
  if (first === undefined || kind === undefined) return true;
  const request = requestOf(contract, kind);
  return groups.every(
    ({ caller, endpoint, query, kinds }) =>
      caller === first.caller &&
      endpoint === first.endpoint &&
      query === first.query &&
      kinds.every((one) => requestOf(contract, one) === request),
  );
}

/** Whether the contract defines the response to each way in which these requests reuse the key. */
function tellsOtherRequests({ mismatch, scope }: Contract, groups: readonly KeyGroup[]): boolean {
  if (mismatch === "undocumented") return false;
  return (["caller", "endpoint", "query"] as const).every(
    (dimension) =>
      scope[dimension] !== "undocumented" || groups.every((group) => group[dimension] === groups[0]?.[dimension]),
  );
}

/**
 * Whether the attempt may have been refused because its key had expired. No contract specifies the status for that
 * case.
 */
function mayBeTurnedDownAsOld(contract: Contract, first: Recorded | undefined, recorded: Recorded): boolean {
  if (isAlwaysNewAgain(contract) || first === undefined) return false;
  return !withinRetention(contract, { attempts: [first, recorded] }).includes(recorded);
}

/**
 * Whether the response can only mean "in progress". Many APIs give one status several meanings, and ambiguous responses
 * are not judged.
 */
function isCertainConflict(history: History, standsForOne: boolean, recorded: Recorded): recorded is RecordedResponse {
  return (
    isConflict(history.contract, recorded) &&
    recorded.attempt.malformed === null &&
    !isSuccess(history, recorded) &&
    !isRefusedAsInvalid(history, recorded) &&
    (standsForOne || !isMismatch(history.contract, recorded))
  );
}

/** An invalid payload that got a validation error. */
export function isRefusedAsInvalid(history: History, recorded: Recorded): boolean {
  return recorded.attempt.payload.kind === "invalid" && isValidationError(history, recorded);
}
