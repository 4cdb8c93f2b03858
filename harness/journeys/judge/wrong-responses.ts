/** Finds responses in a trial that no fault-free baseline would give. */

import { batchOf } from "../../model/run/batch.ts";
import { ORDINALS } from "../../model/run/handler-words.ts";
import { crossedIn } from "../../model/run/key-use.ts";
import { formIn } from "../../model/run/route-identity.ts";
import { RETRY_AT_LIMIT } from "../../model/run/trial-identity.ts";
import type { Anomaly } from "./anomaly.ts";
import { misledClientIn } from "./client/views.ts";
import { foreignResponseIn, mayBothRun } from "./crossed-requests.ts";
import { errorForAddedKey } from "./key-errors.ts";
import { mixedOperationsIn } from "./mixed-operations.ts";
import { decided, type Weight } from "./policy.ts";
import { RESPONSE_POLICY } from "./response-policy.ts";
import { cleanOf, countOf, hasSuccess } from "./right-ends.ts";
import { storedThrottleIn } from "./stored-throttle.ts";
import type { Comparison } from "./violation.ts";
import { wrongItemIn } from "./wrong-items.ts";

export interface WrongResponse extends Anomaly, Weight {}

/** Finds and rates a wrong response in the trial. `isRight` tells whether the stored state is acceptable. */
export function wrongResponseIn(comparison: Comparison, isRight: boolean): WrongResponse | null {
  return rated(findingIn(comparison, isRight), comparison, isRight);
}

export function rated(finding: Anomaly | null, comparison: Comparison, isRight: boolean): WrongResponse | null {
  return (
    finding && {
      ...finding,
      ...decided(RESPONSE_POLICY, {
        ...comparison,
        kind: finding.kind,
        field: finding.field,
        isMisled: finding.isHeadline,
        isRight,
      }),
    }
  );
}

function findingIn(comparison: Comparison, isRight: boolean): Anomaly | null {
  const { group, trial, explainsResponses } = comparison;
  if (batchOf(trial)) return isRight ? null : wrongItemIn(comparison);
  if (formIn(trial) === "addedKey") return errorForAddedKey(comparison);
  if (crossedIn(trial.kind, trial.end))
    return foreignResponseIn(comparison) ?? (isRight && !mayBothRun(group, trial) ? misledClientIn(comparison) : null);
  if (trial.kind === "variation") return mixedOperationsIn(comparison) ?? (isRight ? misledClientIn(comparison) : null);
  if (trial.fault && !hasSuccess(trial)) {
    const [lasting, misled] = [lastingRefusal(comparison, isRight), misledClientIn(comparison)];
    // Files of known failures store the kind of a lasting refusal, so only its words change.
    return lasting && misled
      ? { ...misled, kind: lasting.kind, told: lasting.told, work: lasting.work }
      : (lasting ?? misled);
  }
  const broken = isRight && trial.end.isStrict && brokenPromise(comparison);
  if (broken) return broken;
  if (!explainsResponses) return TOO_MANY_SUCCESSES;
  const throttled = storedThrottleIn(comparison);
  if (throttled) return throttled;
  return isRight
    ? (refusedAtLimit(comparison) ?? misledClientIn(comparison) ?? otherAmount(comparison) ?? serverError(comparison))
    : null;
}

const TOO_MANY_SUCCESSES: Anomaly = {
  kind: "extra-effect",
  told: "success",
  work: "surplus",
  actual: "more requests succeed than if they come one after another",
  expected: "the successes and refusals of one order",
};

function brokenPromise({ trial: { end } }: Comparison): Anomaly | null {
  const facts = { told: "success-and-refusal", work: "equal" } as const;
  if (end.hasBlindCall) {
    const actual = "the retry repeats a call that is still in flight";
    return { ...facts, kind: "blind-call", actual, expected: "a status query before a second call" };
  }
  if (end.decline === undefined || end.responses[0]?.reading !== "refusal") return null;
  const actual = "the client was told of the decline, and its retry was charged";
  return { ...facts, kind: "several-results", actual, expected: "the same decline for each retry" };
}

function lastingRefusal({ group, trial, clean }: Comparison, isRight: boolean): Anomaly | null {
  const refusal = { told: "refusal-after-failure", expected: "a success for a retry" } as const;
  if (isRight && countOf(clean, group.name, ["success"]) > 0) {
    // A normal retry gets the same status, so this refusal is how the route says "already done".
    if (trial.end.responses.at(-1)?.status === group.facts.repeat?.status) return null;
    const actual = "the work is done, but no retry is told so";
    return { ...refusal, kind: "refused-despite-effect", work: "equal", actual };
  }
  return {
    ...refusal,
    kind: isRight ? "valid-request-refused" : "refused-after-partial-effect",
    work: "lacking",
    actual: `the work is ${isRight ? "not" : "only half"} done, and every retry is refused`,
  };
}

/**
 * Detects a replay with a different amount.
 * Trials with other requests are skipped, because a replay may rightly reflect their changes.
 */
function otherAmount({ group, trial }: Comparison): Anomaly | null {
  const { name } = group;
  if (trial.sent.some((member) => member !== name)) return null;
  const [first = {}, twin = {}] = [[name], [name, name]].map(
    (sent) => cleanOf(group, sent, trial.story)?.end.responses[0]?.amounts,
  );
  const all = [...trial.end.responses, trial.end.repeat].map((one) => one?.amounts ?? {});
  const isSteady = (field: string): boolean => first[field] === twin[field];
  const field = Object.keys(first).find(
    (one) => isSteady(one) && all.some((other) => one in other && other[one] !== first[one]),
  );
  if (field === undefined) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    actual: `a success for the same key has another value in ${field}`,
    expected: "the same result in each success",
    field,
  };
}

/**
 * Detects a refused retry of the request that used up a limit.
 * The route normally replays retries, so the refusal cannot mean "already done".
 */
function refusedAtLimit({ group, trial: { end } }: Comparison): Anomaly | null {
  if (end.identity?.name !== RETRY_AT_LIMIT.name || group.facts.repeat?.effect === "refused") return null;
  const [first, retry] = end.responses;
  if (first?.reading !== "success" || retry?.reading !== "refusal" || retry.status === 429) return null;
  return {
    kind: "refused-despite-effect",
    told: "success-and-refusal",
    work: "equal",
    actual: `the request takes the last place, and its retry gets ${retry.status}`,
    expected: "the first response",
  };
}

function serverError({ trial }: Comparison): Anomaly | null {
  const error = trial.end.responses.find(({ status }) => status >= 500 || status === 0);
  const mayCauseError = trial.fault || trial.end.hasLateFault || trial.kind === "order" || trial.kind === "early";
  if (mayCauseError || error === undefined) return null;
  const nth = ORDINALS[trial.end.responses.indexOf(error)];
  const what = `${nth ? `the ${nth}` : "a later"} response is a ${error.status}`;
  return {
    kind: "server-error",
    told: "success-and-refusal",
    work: "equal",
    actual: `${error.status ? what : "a request gets no response"}, although no fault was injected`,
    expected: "a success or a refusal",
  };
}
