/**
 * A key belongs to its caller, endpoint and query. A request with the same key elsewhere is treated as the
 * contract says, and where scopes are separate, never sees the first answer.
 */

import type { History, KeyGroup, Recorded } from "../../model/run/history.ts";
import {
  type Invariant,
  type Proof,
  undocumented,
  type Violation,
  verdictOf,
  violation,
} from "../../model/run/invariant.ts";
import { type Contract, patternsText, type Treatment } from "../../model/target/contract.ts";
import { excerpt, excerptAround, OTHER_RESOURCE } from "../../model/target/operation.ts";
import { DistinguishableBodies } from "../evidence/distinguishable-bodies.ts";
import { promisesEffect } from "../evidence/jobs.ts";
import { groupsByKey, hasOrdinaryKey, isAfter, loneFirst, ownerOf } from "../evidence/key-group.ts";
import { hasOwnEffect, showsResponseOf } from "../evidence/own-effect.ts";
import { saySame } from "../evidence/response-difference.ts";
import {
  type Answered,
  hasResponse,
  isConflict,
  isMarkedReplay,
  isMismatch,
  isServerError,
  isSuccess,
  isTurnedAway,
  name,
  withinRetention,
} from "../evidence/responses.ts";

const DIMENSIONS = ["caller", "endpoint", "query"] as const;
type Dimension = (typeof DIMENSIONS)[number];
type Allowed = Exclude<Treatment, "undocumented">[number];

/** Where the contract is silent, a key may be separate or refused. To get the answer of another caller or operation is harm. */
const WITHOUT_HARM: readonly Allowed[] = ["separate", "mismatch"];

export const scopesAreIsolated = {
  id: "scopes-are-isolated",
  level: "must",
  statement:
    "A key used by another caller, endpoint or query is treated as the contract says, and shows no other's answer",

  check(history: History) {
    const { scope } = history.contract;
    const shared = [...groupsByKey(history).values()].filter(({ length }) => length > 1);
    const tried = dimensionsTried(shared);
    const telling = new DistinguishableBodies(history);
    const violations: Violation[] = [];
    let checked = 0;
    for (const pair of pairsOf(history, shared)) {
      const result = judged(history, pair, telling);
      checked += result.checked;
      if (result.violation) violations.push(result.violation);
    }
    if (checked === 0 && tried.length > 0 && tried.every((dimension) => scope[dimension] === "undocumented")) {
      return undocumented(`the scope of a key (${tried.join(", ")})`);
    }
    return verdictOf(checked, violations, "no key was used again with another caller, endpoint or query");
  },
} as const satisfies Invariant;

/** In what the uses of one key differed, over all keys. */
function dimensionsTried(uses: readonly (readonly KeyGroup[])[]): readonly Dimension[] {
  return DIMENSIONS.filter((dimension) =>
    uses.some((groups) => groups.some((group) => group[dimension] !== groups[0]?.[dimension])),
  );
}

function ordinaryOwnerOf(history: History, group: KeyGroup): Answered | null {
  return hasOrdinaryKey(group) ? ownerOf(history, group) : null;
}

/** A key's first owner, and another group that uses the same text. */
interface Pair {
  readonly owner: Answered;
  readonly first: KeyGroup;
  readonly other: KeyGroup;
  readonly dimension: Dimension;
  readonly allowed: readonly Allowed[];
  /** The contract says nothing about this dimension, so that only harm is a violation. */
  readonly isSilent: boolean;
  /** The other group's first attempt, when no attempt but the first group's can explain its answer. */
  readonly lone: Recorded | null;
}

/** Compares with the earliest owner only; a key has at most a few groups, one for each caller, endpoint and query. */
function pairsOf(history: History, uses: readonly (readonly KeyGroup[])[]): readonly Pair[] {
  return uses.flatMap((groups) => {
    const first = earliest(history, groups);
    const owner = first === null ? null : ordinaryOwnerOf(history, first);
    if (first === null || owner === null || !groups.every(hasOrdinaryKey)) return [];
    return groups.flatMap((other): Pair[] => {
      const dimension = other.key === first.key ? onlyDifference(first, other) : null;
      if (dimension === null) return [];
      if (isOnTwoResources({ first, other })) {
        const allowed = onlyKeyCounts(history.contract) ? [...WITHOUT_HARM, "shared" as const] : WITHOUT_HARM;
        return [
          { owner, first, other, dimension, allowed, isSilent: true, lone: loneOf(history, groups, first, other) },
        ];
      }
      const promised = history.contract.scope[dimension];
      const isSilent = promised === "undocumented";
      // Many services ignore a query that they do not know.
      if (isSilent && dimension === "query") return [];
      // A sender reads only the status, and never gives one id to two events.
      if (isSilent && dimension === "endpoint" && history.run.isReceiver) return [];
      const allowed = isSilent ? WITHOUT_HARM : promised;
      return [{ owner, first, other, dimension, allowed, isSilent, lone: loneOf(history, groups, first, other) }];
    });
  });
}

function isOnTwoResources({ first, other }: Pick<Pair, "first" | "other">): boolean {
  return first.query === OTHER_RESOURCE || other.query === OTHER_RESOURCE;
}

function onlyKeyCounts({ scope }: Contract): boolean {
  return scope.endpoint !== "undocumented" && scope.endpoint.includes("shared");
}

function earliest(history: History, groups: readonly KeyGroup[]): KeyGroup | null {
  let first: KeyGroup | null = null;
  let firstAt = Infinity;
  for (const group of groups) {
    const owner = ordinaryOwnerOf(history, group);
    if (owner === null || owner.completedAt >= firstAt) continue;
    first = group;
    firstAt = owner.completedAt;
  }
  return first;
}

function differencesOf(one: KeyGroup, other: KeyGroup): readonly Dimension[] {
  return DIMENSIONS.filter((dimension) => one[dimension] !== other[dimension]);
}

function onlyDifference(one: KeyGroup, other: KeyGroup): Dimension | null {
  const [dimension, ...more] = differencesOf(one, other);
  return dimension !== undefined && more.length === 0 ? dimension : null;
}

/** Groups that the contract may let share a key with `other` can explain its answers, as its own attempts can. */
function loneOf(history: History, groups: readonly KeyGroup[], first: KeyGroup, other: KeyGroup): Recorded | null {
  const lone = loneFirst(history, other);
  if (lone === null || lone.attempt.forged) return null;
  const kin = groups.filter(
    (group) => group !== first && group !== other && !isSeparate(history.contract, group, other),
  );
  return kin.every(({ attempts: [one] }) => one === undefined || isAfter(one, lone)) ? lone : null;
}

function isSeparate({ scope }: Contract, one: KeyGroup, other: KeyGroup): boolean {
  return differencesOf(one, other).some((dimension) => {
    const treatment = scope[dimension];
    return treatment !== "undocumented" && treatment.every((allowed) => allowed === "separate");
  });
}

/** Judges the other group's attempts, up to the first violation. */
function judged(
  history: History,
  pair: Pair,
  telling: DistinguishableBodies,
): { readonly checked: number; readonly violation: Violation | null } {
  const { first, other, owner } = pair;
  // The retention that counts is the owner's, and it began with the first attempt of the owner's group.
  const attempts = withinRetention(history.contract, { attempts: [...first.attempts.slice(0, 1), ...other.attempts] });
  let checked = 0;
  for (const recorded of attempts) {
    if (!hasResponse(recorded) || saysNothing(recorded)) continue;
    if (pair.isSilent && !isAccepted(history, recorded)) {
      if (isOnTwoResources(pair)) checked += 1;
      continue;
    }
    if (!isAfter(recorded, owner) && !hasMetOtherScope(history, pair, recorded)) continue;
    const found = isAccepted(history, recorded)
      ? successFault(history, pair, recorded, telling)
      : errorFault(history, pair, recorded);
    if (found === "unjudged") continue;
    checked += 1;
    if (found === "right") continue;
    const proof = { ...found, expected: expectation(history.contract, pair) };
    return { checked, violation: violation([owner, recorded], proof) };
  }
  return { checked, violation: null };
}

/**
 * The first of its own scope, told that its duplicate is in flight: that can only have been the other scope's request, if
 * there was one by then. Else it is somebody with another key, and none of a scope's business.
 */
function hasMetOtherScope({ contract }: History, { allowed, first, lone }: Pair, answered: Answered): boolean {
  const [earliest] = first.attempts;
  if (earliest === undefined || earliest.invokedAt > answered.completedAt) return false;
  return answered === lone && allowed.every((one) => one === "separate") && isConflict(contract, answered);
}

/** Failures, limits, and callers who may not do this at all. */
function saysNothing(answered: Answered): boolean {
  const { status } = answered.outcome;
  return isServerError(answered) || isTurnedAway(answered) || status === 401 || status === 403;
}

/** A publisher that reports errors with the status of a success names them by their body. */
function isAccepted(history: History, answered: Recorded): boolean {
  return isSuccess(history, answered) && !isMismatch(history.contract, answered);
}

type Fault = Pick<Proof, "message" | "actual" | "harm" | "permit">;

function successFault(
  history: History,
  pair: Pair,
  answered: Answered,
  telling: DistinguishableBodies,
): "right" | Fault {
  if (pair.allowed.includes("shared")) return "right";
  const actual = `${answered.outcome.status} ${excerptAround(answered.outcome.body.text, pair.owner.attempt.reference)}`;
  const sentence = sentenceOf(pair, answered);
  if (!pair.allowed.includes("separate")) return { message: `${sentence} and was a success`, actual };
  const sign = signOfReplay(history, pair, answered, telling);
  if (sign === null) return "right";
  const permit = `contract.scope.${isOnTwoResources(pair) ? "endpoint" : pair.dimension}: [shared]`;
  return { message: `${sentence} and got its answer: ${sign}`, actual, harm: "wrong-answer", permit };
}

/** Why a success is the owner's answer and not one of its own, or null. */
function signOfReplay(
  history: History,
  { owner, lone, ...groups }: Pair,
  answered: Answered,
  telling: DistinguishableBodies,
): string | null {
  const { reference } = owner.attempt;
  if (showsResponseOf(history, answered, reference)) {
    return `it shows ${reference}, which only the owner had sent`;
  }
  if (answered === lone && isMarkedReplay(history.contract, answered) === true) {
    return "it is marked as a replay, and it was the first of its own scope";
  }
  if (hasOwnEffect(history, answered)) return null;
  if (isOnTwoResources(groups) && history.effects.known && promisesEffect(history, answered)) {
    return "its own resource has no effect";
  }
  // Some publishers answer every retry with one error, such as 409. It shows no caller's result.
  const isResult = owner.outcome.status < 400;
  if (isResult && telling.tellsExecutionsApart(owner) && saySame(owner.outcome.body, answered.outcome.body)) {
    return "the bodies are equal, and all other executions of the owner's request got different ones";
  }
  return null;
}

function errorFault(history: History, pair: Pair, answered: Answered): "right" | "unjudged" | Fault {
  const { contract } = history;
  const { allowed, dimension, owner, lone } = pair;
  const mayMismatch =
    allowed.includes("mismatch") ||
    // In a shared scope the owner's key stands for the owner's payload, and no two endpoints take the same.
    (allowed.includes("shared") &&
      (dimension === "endpoint" || answered.attempt.fingerprint !== owner.attempt.fingerprint));
  if (mayMismatch && contract.mismatch === "undocumented") return "unjudged";
  if (mayMismatch && isMismatch(contract, answered)) return "right";
  if (answered !== lone || answered.attempt.payload.kind === "invalid") return "unjudged";
  const actual = `${answered.outcome.status} ${excerpt(answered.outcome.body.text)}`;
  return { message: `${sentenceOf(pair, answered)} and was refused`, actual };
}

function sentenceOf({ owner, first, other, dimension }: Pair, answered: Answered): string {
  if (isOnTwoResources({ first, other })) return `${name(answered)} used the key of ${name(owner)} on another resource`;
  const what = dimension === "query" && other.query === "" ? "no query" : `${dimension} ${other[dimension]}`;
  const before = dimension === "query" && first.query === "" ? "without one" : `with ${dimension} ${first[dimension]}`;
  return `${name(answered)} used the key of ${name(owner)}, sent ${before}, with ${what}`;
}

function expectation({ mismatch }: Contract, { allowed }: Pair): string {
  const words = {
    separate: "an operation of its own",
    mismatch: mismatch === "undocumented" ? "a mismatch" : `a mismatch (${patternsText(mismatch)})`,
    shared: "the owner's answer",
  };
  return allowed.map((one) => words[one]).join(" or ");
}
