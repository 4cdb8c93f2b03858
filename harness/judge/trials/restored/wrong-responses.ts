/** What the clients of a trial were told, where no clean sequence tells them that. */
import type { ReadResponse } from "../../../model/run/restored.ts";
import { differencesBetween } from "../../../model/run/state-changes.ts";
import type { ViolationKind } from "../../../model/run/violation-kind.ts";
import type { Told, WEIGHTS } from "../../ledger/harm.ts";
import { isOtherAmount, recordsFailure } from "./cell-senses.ts";
import { cleanOf, countOf } from "./right-ends.ts";
import { type Comparison, isRecordBesideEffect, type Weight } from "./weight.ts";

export interface WrongResponse extends Weight {
  readonly kind: ViolationKind;
  /** For the ledger: what the client believes, and how the work compares with one execution. */
  readonly told: Told;
  readonly work: keyof typeof WEIGHTS;
  readonly found: string;
  readonly expected: string;
}

/** `isRight`: the state is that of the clean trial. `isExplained`: that trial accepts the same requests. */
export function wrongResponseIn(comparison: Comparison, isRight: boolean, isExplained: boolean): WrongResponse | null {
  const { trial } = comparison;
  if (trial.kind === "variation") return replayOfOtherRequest(comparison);
  const hasSuccess = trial.end.responses.some(({ reading }) => reading === "success");
  if (trial.fault && !hasSuccess) return lastingRefusal(comparison, isRight);
  if (!isExplained) return tooManySuccesses(comparison, isRight);
  return isRight ? (otherResults(comparison) ?? serverError(comparison)) : null;
}

function replayOfOtherRequest({ group, trial }: Comparison): WrongResponse | null {
  const without = cleanOf(group, trial.end.expects?.[0] ?? [], trial.story);
  if (without === undefined || trial.end.responses.at(-1)?.reading !== "success") return null;
  const isUnchanged = [without.end.changes, without.end.beforeJobs ?? without.end.changes].some((due) =>
    differencesBetween(trial.end.changes, due, group.restored.varying).every((one) => isRecordBesideEffect(group, one)),
  );
  if (!isUnchanged) return null;
  return {
    // A field may name an object, and not a request.
    level: group.restored.onceBy[group.name] === "header" || group.restored.answer === "once" ? "failure" : "note",
    kind: "not-refused",
    told: "success",
    work: "lacking",
    found: "a different request with a used key gets a success, and is not executed",
    expected: "a refusal",
  };
}

function lastingRefusal({ group, trial, clean }: Comparison, isRight: boolean): WrongResponse | null {
  const { onceBy, repeat, varying } = group.restored;
  const status = trial.end.responses.at(-1)?.status ?? 0;
  const isBroken = status === 0 || status >= 500;
  const isStrict = isBroken || group.name in onceBy;
  const refusal = { told: "refusal-after-failure", expected: "a success for a retry" } as const;
  if (isRight && countOf(clean, group.name, ["success"]) > 0) {
    // That is how this route says "already done".
    if (status === repeat?.status) return null;
    const found = "the work is done, but no retry is told so";
    return { ...refusal, level: isStrict ? "failure" : "note", kind: "refused-despite-effect", work: "equal", found };
  }
  const left = differencesBetween(trial.end.changes, [], varying);
  const isCleanFailure =
    !isBroken &&
    status !== 409 &&
    onceBy[group.name] !== "event" &&
    trial.end.changes.some(recordsFailure) &&
    !left.some((one) => one.change.kind === "call" || isOtherAmount(one));
  return {
    ...refusal,
    level: isCleanFailure || trial.end.healedBy || (!isStrict && left.length === 0) ? "note" : "failure",
    kind: isRight ? "valid-request-refused" : "refused-after-partial-effect",
    work: "lacking",
    found: `the work is ${isRight ? "not" : "only half"} done, and every retry is refused`,
  };
}

function tooManySuccesses({ group: { restored }, trial }: Comparison, isRight: boolean): WrongResponse {
  // Two clients that delete one thing both have what they asked for.
  const areDeletes = restored.route.startsWith("DELETE ") && trial.sent.every((one) => one.includes(restored.route));
  return {
    level: isRight && areDeletes ? "note" : "failure",
    kind: "extra-effect",
    told: "success",
    work: "surplus",
    found: "more requests succeed than if they come one after another",
    expected: "the successes and refusals of one order",
  };
}

/** A field counts if a plain repeat has it too: a replay may be shorter than the first response. */
function otherResults({ group, trial }: Comparison): WrongResponse | null {
  const { name, restored } = group;
  if (restored.onceBy[name] === undefined || restored.onceBy[name] === "event") return null;
  const idsIn = (all: readonly ReadResponse[] = []) =>
    all.flatMap(({ member, ids }) => (member === name && ids ? [ids] : []));
  const [first = {}, replay = {}] = idsIn(cleanOf(group, [name, name])?.end.responses);
  const field = Object.keys(first).find(
    (one) => one in replay && new Set(idsIn(trial.end.responses).map((ids) => ids[one])).size > 1,
  );
  if (field === undefined) return null;
  return {
    level: "failure",
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    found: `two successes for one key differ in ${field}`,
    expected: "the same result in each success",
  };
}

function serverError({ group, trial }: Comparison): WrongResponse | null {
  const error = trial.end.responses.find(({ status }) => status >= 500 || status === 0);
  if (trial.fault || trial.kind === "order" || trial.kind === "early" || error === undefined) return null;
  return {
    // After a race the next retry may succeed. After a repeat, the sender goes on for ever.
    level: trial.kind === "repeat" && group.name in group.restored.onceBy ? "failure" : "note",
    kind: "server-error",
    told: "success-and-refusal",
    work: "equal",
    found: `a request gets ${error.status || "no response"} without a fault`,
    expected: "a success or a refusal",
  };
}
