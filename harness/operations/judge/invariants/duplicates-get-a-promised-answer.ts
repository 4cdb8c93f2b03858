/** A duplicate must get the success response or an "in progress" response, as the contract promises. */

import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import {
  endpointOf,
  hasResponse,
  isConflict,
  isServerError,
  isSuccess,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { type Contract, patternsText } from "../../../model/target/contract.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { ABOUT_THE_CALLER, type Explanation, explanationOf } from "../evidence/excuses/explanation.ts";
import { ownGroups, requestOf } from "../evidence/keys/key-scope.ts";

const ACCEPTED: readonly Explanation[] = [...ABOUT_THE_CALLER, "decline"];

export const duplicatesGetAPromisedAnswer = {
  id: "duplicates-get-a-promised-answer",
  level: "must",
  statement: 'A duplicate request gets either the success response or an "in progress" response',

  check(history: History) {
    const { contract } = history;
    const { answers } = contract.inFlight;
    if (answers === "undocumented") return undocumented("the response to a duplicate in flight");
    const acknowledged = acknowledgedEndpoints(history);
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      if (!acknowledged.has(group.endpoint) || !isOfOneRequest(contract, group)) continue;
      if (isRefusedForItself(history, group)) continue;
      const judged = duplicatesOf(contract, group).filter((one) => explanationOf(history, one, ACCEPTED) === null);
      checked += judged.length;
      const unpromised = judged.find((one) => !isPromised(history, one));
      if (unpromised !== undefined) violations.push(accuse(history, group, unpromised));
    }
    return verdictOf(checked, violations, "no duplicate request got a response");
  },
} as const satisfies Invariant;

/** The endpoints with at least one success. Any other endpoint refuses requests for a reason unrelated to keys. */
function acknowledgedEndpoints(history: History): ReadonlySet<string> {
  const acknowledged = new Set<string>();
  for (const recorded of history.attempts) {
    const { endpoint } = recorded.attempt;
    if (!acknowledged.has(endpoint) && isSuccess(history, recorded)) acknowledged.add(endpoint);
  }
  return acknowledged;
}

function isOfOneRequest(contract: Contract, { kinds }: KeyGroup): boolean {
  const [first] = kinds;
  return first !== undefined && kinds.every((kind) => requestOf(contract, kind) === requestOf(contract, first));
}

/**
 * True if the request itself is refused, and not only its duplicates. The evidence is a refusal while nothing else was
 * in flight: of the first attempt, or of the last one if no attempt succeeded.
 */
function isRefusedForItself(history: History, { attempts }: KeyGroup): boolean {
  const reached = attempts.filter(({ outcome }) => outcome.kind !== "refused");
  const [first, second] = reached;
  const isRefusedRequest = (one: Recorded | undefined): boolean =>
    one !== undefined &&
    isRefusal(one) &&
    !isPromised(history, one) &&
    explanationOf(history, one, ABOUT_THE_CALLER) === null;
  if ((second === undefined || second.invokedAt > (first?.completedAt ?? 0)) && isRefusedRequest(first)) return true;
  const last = reached.at(-1);
  const isLastAlone = reached.every((one) => one === last || one.completedAt < (last?.invokedAt ?? 0));
  return isLastAlone && isRefusedRequest(last) && !reached.some((one) => isSuccess(history, one));
}

function isRefusal(recorded: Recorded): boolean {
  return hasResponse(recorded) && learnedStatus(recorded.outcome) >= 400 && !isServerError(recorded);
}

function duplicatesOf(contract: Contract, group: KeyGroup): readonly RecordedResponse[] {
  const { attempts } = group;
  const [first, second] = attempts;
  const startedAlone = first !== undefined && (second === undefined || second.invokedAt > first.completedAt);
  return withinRetention(contract, group).filter((one): one is RecordedResponse => {
    const { payload, condition, forged } = one.attempt;
    const isPlain = payload.kind === "original" || payload.kind === "spelling";
    const isJudged = isPlain && condition !== "fails" && !forged && !(startedAlone && one === first);
    return isJudged && hasResponse(one) && !isServerError(one);
  });
}

function isPromised(history: History, recorded: Recorded): boolean {
  return isSuccess(history, recorded) || isConflict(history.contract, recorded);
}

function accuse(history: History, { key, attempts }: KeyGroup, unpromised: RecordedResponse): Violation {
  const { contract } = history;
  const successes = patternsText([...endpointOf(history, unpromised).success, ...contract.replay.statuses]);
  return violation([unpromised], {
    kind: "unpromised-response",
    message:
      `${name(unpromised)}, one of ${attempts.length} identical requests with key ${key}, got a response that the ` +
      "contract does not allow for a duplicate",
    expected: `a success (${successes})${inFlightText(contract)}`,
    actual: `${name(unpromised)}${adviceOn(unpromised)}`,
  });
}

/**
 * Suggests allowing a 2xx status in the target file. Many APIs respond with 201 to the first request and with 200 to
 * its replay.
 */
function adviceOn({ outcome: { status } }: RecordedResponse): string {
  return status < 300 ? "; to accept this status as a success, add it to contract.replay.statuses" : "";
}

function inFlightText({ inFlight: { answers } }: Contract): string {
  if (answers === "undocumented" || answers.length === 0) return "";
  return `, or ${patternsText(answers)} while the first request is in flight`;
}
