/** Remarks about responses, and about the statements that decide what a retry gets. */

import type { Recorded } from "../../../model/run/history.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import type { TracedStatement } from "../../../model/run/trace.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { resourceNameOf } from "../../../report/failures/resource-name.ts";
import type { Case } from "../../../report/trace/case.ts";
import {
  isChange,
  isLasting,
  isOnlyBy,
  isRemoval,
  isStatement,
  mark,
  note,
  type Remark,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import { effectsOf } from "../failures/excerpt-effects.ts";
import { shownEffects } from "../failures/shown-effects.ts";

/** Finds success responses that reached the client while their transaction was still open. */
export function earlyResponses({ requests, deeds, history, violation }: Case): readonly Remark[] {
  const isMark = violation.harm === "lost" || violation.kind === "response-without-its-effect";
  return requests.flatMap((request) => {
    if (!isSuccess(history, request)) return [];
    const open = deeds.find(
      (deed) =>
        isChange(deed) &&
        isOnlyBy(deed, request) &&
        deed.step.at < request.completedAt &&
        (deed.end?.at ?? 0) > request.completedAt,
    );
    const end = open?.end;
    if (end === undefined) return [];
    return (isMark ? mark : note)(
      request,
      (stepOf) => `the response leaves while its transaction is open. That ends only in ${stepOf(end)}`,
    );
  });
}

/** Adds a note to the first statement of the last witness whose result differs from that in a fault-free request. */
export function turningPoint({ deeds, witnesses, clean, requests }: Case): readonly Remark[] {
  const last = witnesses.at(-1);
  const scopeOf = ({ attempt: { key, caller, request } }: Recorded): string => [key, caller, request.path].join();
  // Skip a request that reuses a key, because its results are expected to differ.
  if (last === undefined || requests.find((one) => scopeOf(one) === scopeOf(last)) !== last) return [];
  const due = (clean ?? []).filter(isStatement).map(({ step }) => step);
  for (const { step } of deeds.filter(isStatement).filter((deed) => isOnlyBy(deed, last))) {
    const index = due.findIndex(({ text }) => text === step.text);
    const [usual] = index < 0 ? [] : due.splice(index, 1);
    if (usual === undefined || step.hasFailed || step.endedAt === null) continue;
    const [isEmpty, isUsuallyEmpty] = [rowsOf(step) === 0, rowsOf(usual) === 0];
    if (isEmpty !== isUsuallyEmpty) return [note(step, () => `unlike a first request, this ${whatOf(step, isEmpty)}`)];
  }
  return [];
}

function whatOf({ writes }: TracedStatement, isEmpty: boolean): string {
  return `${writes.length > 0 ? "changes" : "finds"} ${isEmpty ? "nothing" : "a record"}`;
}

/** Adds a note to the key record that a failed request leaves behind. */
export function leftovers({ own, victims: [first], history, labelOf, isOfKey }: Case): readonly Remark[] {
  if (first === undefined || isSuccess(history, first)) return [];
  const keyed = own.filter(isStatement).filter((deed) => deed.step.hasKey && isOfKey(deed) && isLasting(deed));
  const last = keyed.at(-1);
  if (last === undefined || !isOnlyBy(last, first) || isRemoval(last)) return [];
  return [
    note(
      last.step,
      () => `the last committed write with the key. It stays, although ${labelOf(first)} does not succeed`,
    ),
  ];
}

/**
 * Marks two responses that name different stored effects. Without recorded statements, only the id in a response links
 * an effect to its request.
 */
export function namedEffects({ victims, history }: Case): readonly Remark[] {
  const [first] = victims;
  if (first === undefined) return [];
  const stored = shownEffects(
    history,
    victims.map(({ attempt }) => attempt.reference),
  );
  const responses = victims.toSorted((one, other) => one.completedAt - other.completedAt);
  const effects = effectsOf(stored, resourceNameOf(first.attempt.request.path), responses) ?? [];
  const [one, other] = responses.flatMap((request) => {
    const effect = effects.find((each) => each.request === request.attempt.id);
    return effect === undefined ? [] : { request, name: effect.name };
  });
  if (one === undefined || other === undefined) return [];
  return [
    mark(
      other.request,
      (stepOf) => `it names ${other.name}, and ${stepOf(one.request)} names ${one.name}. Both are stored`,
    ),
  ];
}

/** Marks a group's message that was acknowledged although a fault hit its handler. */
export function acknowledgedFault({ victims, history }: Case): readonly Remark[] {
  const trials = history.related?.flatMap((group) => group.trials);
  const member = trials?.find(({ reference }) => reference === victims[0]?.attempt.reference)?.fault?.member;
  const success = victims.find(
    ({ attempt, outcome }) =>
      attempt.operation.endsWith(`/${member}`) && outcome.kind === "responded" && outcome.status < 300,
  );
  if (member === undefined || success === undefined) return [];
  return [mark(success, () => "a success after the fault, so the sender stops. But its effect is missing at the end")];
}

/** Marks the response that shows the violation. */
export function wrongResponse({ witnesses, violation, history }: Case): readonly Remark[] {
  const named = witnesses.filter(({ attempt }) => violation.attempts.includes(attempt.id));
  // For related messages, it is unknown which response is wrong, so mark none.
  if (history.related !== undefined && history.related.length > 0) return [];
  if (violation.harm === "lost") {
    // Mark the later operation. If operations with similar keys share a marker, the existing effect belongs to the
    // earlier one.
    const successes = named.filter((one) => isSuccess(history, one));
    const success = successes.find(({ attempt }) => attempt.operation === successes.at(-1)?.attempt.operation);
    return success === undefined ? [] : [mark(success, () => "a success, but its effect is missing at the end")];
  }
  const isError = ({ outcome }: Recorded): boolean => outcome.kind !== "responded" || meantStatus(outcome) >= 500;
  // If all are successes, blames the one that arrived last, because the first is the original response.
  const areSuccesses = named.every((one) => isSuccess(history, one));
  const last = (areSuccesses ? named.toSorted((one, other) => one.completedAt - other.completedAt) : named).at(-1);
  const wrong = violation.kind === "server-error" || violation.kind === "timeout" ? named.findLast(isError) : last;
  return wrong === undefined || !IN_RESPONSE.test(violation.kind ?? "")
    ? []
    : [mark(wrong, () => `expected ${violation.expected}`)];
}

/** The violation kinds that are visible in a single response. Other kinds show only in stores or calls. */
const IN_RESPONSE =
  /^(refused-|other-|unpromised-|conflict-|missing-header)|-refused$|replay|response$|retry-after|forgotten|server-error|timeout|throttling/;
