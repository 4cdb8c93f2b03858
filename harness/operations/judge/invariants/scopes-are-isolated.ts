/**
 * Checks the scope of idempotency keys. A key that is reused by another user, on another endpoint, or with another
 * query must be treated as the contract says. If scopes are separate, it must never get the first response.
 */

import { weighed } from "../../../model/judging/harm.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Proof,
  undocumented,
  type Violation,
  verdictOf,
  violation,
} from "../../../model/run/invariant.ts";
import { saySame } from "../../../model/run/response-values.ts";
import {
  hasResponse,
  isAccepted,
  isConflict,
  isMarkedReplay,
  isMismatch,
  isServerError,
  isTurnedAway,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { type Contract, patternsText, type Treatment } from "../../../model/target/contract.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { excerpt, excerptAround, hasSharedText, OTHER_RESOURCE } from "../../../model/target/operation.ts";
import { ID_IN_RESPONSE } from "../../../model/text/ids.ts";
import { effectCounter } from "../evidence/effects/effect-counts.ts";
import { promisesEffect } from "../evidence/effects/jobs.ts";
import { hasOwnEffect, showsResponseOf } from "../evidence/effects/own-effect.ts";
import { alwaysFails, isSwallowed } from "../evidence/keys/key-controls.ts";
import { groupsByKey, hasOrdinaryKey, isAfter, loneFirst, ownerOf } from "../evidence/keys/key-group.ts";
import { DistinguishableBodies } from "../evidence/responses/distinguishable-bodies.ts";
import { idsIn } from "../evidence/responses/result-ids.ts";
import { showsSameResult } from "../evidence/responses/same-result.ts";

const DIMENSIONS = ["caller", "endpoint", "query"] as const;
type Dimension = (typeof DIMENSIONS)[number];
type Allowed = Exclude<Treatment, "undocumented">[number];

/**
 * The allowed behaviours if the contract does not define a scope: treat the key as new, or refuse it. Returning the
 * response of another user or operation always counts as harm.
 */
const WITHOUT_HARM: readonly Allowed[] = ["separate", "mismatch"];

export const scopesAreIsolated = {
  id: "scopes-are-isolated",
  level: "must",
  statement:
    "A key that is reused by another caller, or on another endpoint or query, is scoped as " +
    "the contract says and leaks no response",

  check(history: History) {
    const { scope } = history.contract;
    const shared = [...groupsByKey(history).values()].filter(({ length }) => length > 1);
    const tried = dimensionsTried(shared);
    const bodies = new DistinguishableBodies(history);
    const violations: Violation[] = [];
    let checked = 0;
    for (const pair of pairsOf(history, shared)) {
      const result = judged(history, pair, bodies);
      checked += result.checked;
      if (result.violation) violations.push(result.violation);
    }
    if (checked === 0 && tried.length > 0 && tried.every((dimension) => scope[dimension] === "undocumented")) {
      return undocumented(`the scope of a key (${tried.join(", ")})`);
    }
    return verdictOf(checked, violations, "no key was used again with another user, endpoint or query");
  },
} as const satisfies Invariant;

/** Lists the scopes (user, endpoint, query) across which the scenario reused a key. */
function dimensionsTried(uses: readonly (readonly KeyGroup[])[]): readonly Dimension[] {
  return DIMENSIONS.filter((dimension) =>
    uses.some((groups) => groups.some((group) => group[dimension] !== groups[0]?.[dimension])),
  );
}

function ordinaryOwnerOf(history: History, group: KeyGroup): RecordedResponse | null {
  return hasOrdinaryKey(group) ? ownerOf(history, group) : null;
}

/** Two uses of one key in different scopes: `first` got the first success (`owner`), and `other` reused the key. */
interface Pair {
  readonly owner: RecordedResponse;
  readonly first: KeyGroup;
  readonly other: KeyGroup;
  readonly dimension: Dimension;
  readonly allowed: readonly Allowed[];
  /** The contract does not define this scope, so only a leaked response counts as a violation. */
  readonly isSilent: boolean;
  /** The other group's first attempt, if only the first group's attempts can have affected its response. */
  readonly lone: Recorded | null;
}

/**
 * Pairs the group that succeeded first with each other group of the same key. A key has only a few groups: one per
 * user, endpoint, and query.
 */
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
      // Skips an undocumented query scope, because many services ignore unknown query parameters. But at a URL,
      // `--other-query` or an experiment says that this one matters.
      if (isSilent && dimension === "query" && history.run.recipe?.source.kind !== "direct") return [];
      // Skips an undocumented endpoint scope for messages. A sender reads only the status, and never gives two events
      // the same id.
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

/** Returns the other group's first attempt, unless a third group that may share its key could explain its response. */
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
  bodies: DistinguishableBodies,
): { readonly checked: number; readonly violation: Violation | null } {
  const { first, other, owner } = pair;
  // Measures the retention from the first group's first attempt, which created the key's record.
  const attempts = withinRetention(history.contract, { attempts: [...first.attempts.slice(0, 1), ...other.attempts] });
  const error = other.attempts.find(isServerError);
  if (pair.isSilent && error && alwaysFails(history, other, owner, error))
    return { checked: 1, violation: violation([owner, error], endlessError(history.contract, pair, error)) };
  let checked = 0;
  for (const recorded of attempts) {
    if (!hasResponse(recorded) || saysNothing(recorded)) continue;
    if (pair.isSilent && !isAccepted(history, recorded)) {
      if (isOnTwoResources(pair) || pair.dimension === "query") checked += 1;
      continue;
    }
    if (!isAfter(recorded, owner) && !hasMetOtherScope(history, pair, recorded)) continue;
    const found = isAccepted(history, recorded)
      ? successFault(history, pair, recorded, bodies)
      : errorFault(history, pair, recorded);
    if (found === "unjudged") continue;
    checked += 1;
    if (found === "right") continue;
    const proof = { ...found, expected: expectation(history.contract, pair) };
    return { checked, violation: violation([owner, recorded], proof) };
  }
  return { checked, violation: null };
}

function endlessError(contract: Contract, pair: Pair, error: RecordedResponse): Proof {
  return {
    ...weighed("new-key-refused", { retriesFail: true }),
    message: `${sentenceOf(pair, error)} and got a server error at each try, although it succeeds with a new key`,
    expected: expectation(contract, pair),
    actual: `${error.outcome.status} ${excerpt(error.outcome.body.text)}`,
  };
}

/**
 * True if the first attempt of a scope got "in progress" after the other scope's request was sent. Only that request
 * can have caused it. An earlier conflict comes from another key and says nothing about scopes.
 */
function hasMetOtherScope({ contract }: History, { allowed, first, lone }: Pair, responded: RecordedResponse): boolean {
  const [earliest] = first.attempts;
  if (earliest === undefined || earliest.invokedAt > responded.completedAt) return false;
  return responded === lone && allowed.every((one) => one === "separate") && isConflict(contract, responded);
}

/** Whether the response is unrelated to key scopes, such as a server error, a rate limit, or a missing permission. */
function saysNothing(responded: RecordedResponse): boolean {
  const { status } = responded.outcome;
  return isServerError(responded) || isTurnedAway(responded) || status === 401 || status === 403;
}

type Fault = Pick<Proof, "kind" | "message" | "actual" | "harm" | "permit">;

function successFault(
  history: History,
  pair: Pair,
  responded: RecordedResponse,
  bodies: DistinguishableBodies,
): "right" | Fault {
  if (pair.allowed.includes("shared")) return "right";
  const { status, body } = responded.outcome;
  const actual = `${status} ${excerptAround(body.text, pair.owner.attempt.reference)}`;
  const sentence = sentenceOf(pair, responded);
  if (!pair.allowed.includes("separate")) return { kind: "not-refused", message: `${sentence} and succeeded`, actual };
  const sign = signOfReplay(history, pair, responded, bodies);
  if (sign === null) return "right";
  const permit = `contract.scope.${isOnTwoResources(pair) ? "endpoint" : pair.dimension}: [shared]`;
  return {
    ...weighed("foreign-response"),
    message: `${sentence} and got the response of that request: ${sign}`,
    actual,
    permit,
  };
}

/** Describes the evidence that this success replays the response from the other scope. Null if there is none. */
function signOfReplay(
  history: History,
  { owner, lone, ...groups }: Pair,
  responded: RecordedResponse,
  bodies: DistinguishableBodies,
): string | null {
  const { reference } = owner.attempt;
  if (showsResponseOf(history, responded, reference)) {
    return `it shows ${reference}, which only the first request had sent`;
  }
  if (responded === lone && isMarkedReplay(history.contract, responded) === true) {
    return "it is marked as a replay, although it was the first request in its own scope";
  }
  if (hasOwnEffect(history, responded)) return null;
  if (isOnTwoResources(groups) && wouldShowEffect(history, owner) && promisesEffect(history, responded)) {
    return "it had no effect on its own resource";
  }
  if (isSwallowed(history, owner, responded)) return "it had no effect, although it has one with a new key";
  // Equal error bodies prove no leak, because some APIs respond to every retry with the same error, such as 409.
  const isResult = learnedStatus(owner.outcome) < 400;
  if (isResult && bodies.tellsExecutionsApart(owner) && saySame(owner.outcome.body, responded.outcome.body)) {
    return "the two bodies are equal, although every other execution of this request got a different body";
  }
  // Two scopes may each count their objects from 1, so only a long id proves a replay.
  const hasLongId = [...idsIn(responded, history.contract).values()].some((id) => ID_IN_RESPONSE.test(id));
  if (isResult && hasLongId && showsSameResult(history, owner, responded)) return "it has the id of that result";
  return null;
}

/**
 * Whether an effect of this request would be found. Without a marker, that needs a query that returns the resource's
 * id.
 */
function wouldShowEffect(history: History, owner: Recorded): boolean {
  if (!hasSharedText(owner.attempt.payload)) return effectCounter(history) !== null;
  return history.effects.known && hasOwnEffect(history, owner);
}

function errorFault(history: History, pair: Pair, responded: RecordedResponse): "right" | "unjudged" | Fault {
  const { contract } = history;
  const { allowed, dimension, owner, lone } = pair;
  const mayMismatch =
    allowed.includes("mismatch") ||
    // A shared key may also get a mismatch if the payload differs from the first. Payloads for two endpoints always
    // differ.
    (allowed.includes("shared") &&
      (dimension === "endpoint" || responded.attempt.fingerprint !== owner.attempt.fingerprint));
  if (mayMismatch && contract.mismatch === "undocumented") return "unjudged";
  if (mayMismatch && isMismatch(contract, responded)) return "right";
  if (responded !== lone || responded.attempt.payload.kind === "invalid") return "unjudged";
  const actual = `${responded.outcome.status} ${excerpt(responded.outcome.body.text)}`;
  return { kind: "new-key-refused", message: `${sentenceOf(pair, responded)} and was refused`, actual };
}

function sentenceOf({ owner, first, other, dimension }: Pair, responded: RecordedResponse): string {
  if (isOnTwoResources({ first, other }))
    return `${name(responded)} used the key of ${name(owner)} on another resource`;
  const what = dimension === "query" && other.query === "" ? "no query" : `${dimension} ${other[dimension]}`;
  const before =
    dimension === "query" && first.query === "" ? "without a query" : `with ${dimension} ${first[dimension]}`;
  return `after ${name(owner)} was sent ${before}, ${name(responded)} used its key with ${what}`;
}

function expectation({ mismatch }: Contract, { allowed }: Pair): string {
  const words = {
    separate: "a separate operation",
    mismatch: mismatch === "undocumented" ? "a refusal" : `a refusal (${patternsText(mismatch)})`,
    shared: "the first request's response",
  };
  return allowed.map((one) => words[one]).join(" or ");
}
