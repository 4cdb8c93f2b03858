/** Chooses the few requests that prove a violation, with the earlier request that explains it. */
import type { History, Recorded } from "../model/run/history.ts";
import { keysAlike } from "./keys-alike.ts";
import type { ReportedViolation } from "./report.ts";
import { orderOf } from "./reported-order.ts";

/** A picture of more requests proves nothing more, and needs longer to read. */
const REQUESTS_MAX = 3;

/** In order of invocation. */
export function shownRequests(violation: ReportedViolation, history: History): readonly Recorded[] {
  const order = orderOf(history, violation);
  const raced = history.attempts.filter(({ attempt }) => order?.attempts.includes(attempt.id));
  if (raced.length > 0) return raced;
  const ids = new Set(violation.attempts);
  const witnesses = history.attempts.filter(({ attempt }) => ids.has(attempt.id));
  const [first] = witnesses;
  const last = witnesses.at(-1);
  if (first === undefined || last === undefined) return [];
  const { harm, invariant } = violation;
  if (harm === "twice") return decisive(witnesses);
  const earlier = sameKey(first, history).filter((one) => one.invokedAt < first.invokedAt);
  // The first request with the key is the one that holds it, and the last one shows that this never ends.
  if (invariant === "every-key-resolves") return [earlier[0] ?? first, last].filter(isFirstOfItsKind);
  if (invariant === "no-blind-reexecution" || invariant === "one-downstream-operation") {
    return [first, witnesses.find((one) => one !== first && isSuccess(one)) ?? last].filter(isFirstOfItsKind);
  }
  if (witnesses.length > 1) return witnesses.slice(0, REQUESTS_MAX);
  const isTakenForAnother = invariant === "distinct-keys-stay-distinct" || harm === "lost";
  const before = holderOf(first, earlier) ?? (isTakenForAnother ? twinOf(first, history) : undefined);
  return before === undefined ? [first] : [before, first];
}

export function sameKey({ attempt: { key, operation } }: Recorded, { attempts }: History): readonly Recorded[] {
  return attempts.filter(({ attempt }) => (key === null ? attempt.operation === operation : attempt.key === key));
}

function isFirstOfItsKind<One>(one: One, index: number, all: readonly One[]): boolean {
  return all.indexOf(one) === index;
}

/** The requests whose different answers name the effects, and the one that failed before them if there is room. */
function decisive(witnesses: readonly Recorded[]): readonly Recorded[] {
  const accepted = new Map<string, Recorded>();
  for (const one of witnesses) {
    const { outcome } = one;
    if (outcome.kind !== "responded" || outcome.status >= 300) continue;
    if (!accepted.has(outcome.body.text)) accepted.set(outcome.body.text, one);
  }
  const named = [...accepted.values()].slice(0, REQUESTS_MAX);
  // A refusal explains little. A request that got no answer may have done the work.
  const others = witnesses
    .filter((one) => !named.includes(one))
    .sort((one, other) => Number(isRefusal(one)) - Number(isRefusal(other)));
  const [first] = witnesses;
  const failed = first !== undefined && !isSuccess(first) && !isRefusal(first) && named.length === 2 ? [first] : [];
  const chosen = [...named, ...failed, ...others.slice(0, Math.max(0, 2 - named.length))];
  return witnesses.filter((one) => chosen.includes(one));
}

/** The request that had the key before: for another operation, or without a success. */
function holderOf({ attempt }: Recorded, earlier: readonly Recorded[]): Recorded | undefined {
  const success = earlier.find(isSuccess);
  if (success !== undefined && success.attempt.reference !== attempt.reference) return success;
  return success === undefined ? earlier[0] : undefined;
}

/** A request with another key that is easily taken for this one. */
function twinOf({ attempt, invokedAt }: Recorded, { attempts }: History): Recorded | undefined {
  const alike = attempts.filter((one) => isSuccess(one) && keysAlike(one.attempt.key, attempt.key) !== null);
  return alike.find((one) => one.invokedAt < invokedAt);
}

function isRefusal({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" && outcome.status >= 400 && outcome.status < 500;
}

export function isSuccess({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" && outcome.status < 300;
}
