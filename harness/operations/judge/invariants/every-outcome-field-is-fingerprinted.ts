/**
 * Checks that the service compares every field that affects the outcome: a used key with only that field changed must
 * get a mismatch error. The same applies to the pairs of look-alike requests in the target file.
 */

import type { History, Recorded } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  undocumented,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
} from "../../../model/run/invariant.ts";
import {
  hasResponse,
  isMismatch,
  isSuccess,
  isValidationError,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { patternsText, type ResponsePattern } from "../../../model/target/contract.ts";
import { excerpt, type Payload } from "../../../model/target/operation.ts";
import { hasOrdinaryKey, isAfter, ownerOf } from "../evidence/keys/key-group.ts";
import { contractFlagFor } from "../evidence/keys/mismatch-advice.ts";
import { isToldApart, isVariation } from "../evidence/keys/told-apart.ts";

export const everyOutcomeFieldIsFingerprinted = {
  id: "every-outcome-field-is-fingerprinted",
  level: "must",
  statement: "A used key is refused as a mismatch if any one field that affects the outcome changes",

  check(history: History): Verdict {
    const { fingerprint, mismatch } = history.contract;
    if (fingerprint === "none") {
      return excusedSkip("by the contract only the key counts, not the payload", "not-promised");
    }
    const isUnknown = fingerprint === "undocumented";
    if (mismatch === "undocumented")
      return undocumented(isUnknown ? "the fingerprint" : "the response to a payload mismatch");
    // Skips look-alike values if the fingerprint is undocumented, because only it defines which of them are equal.
    const tries = triesOf(history, mismatch).filter(({ isLookAlike }) => !(isUnknown && isLookAlike));
    if (isUnknown && tries.every(({ judged }) => judged === 0)) return undocumented("the fingerprint");
    const violations = tries.flatMap(({ violation }) => violation ?? []);
    const neverValid = tries.filter(({ judged, open, advice }) => judged === 0 && open === 0 && advice !== null);
    if (violations.length === 0 && neverValid.length > 0 && !isUnknown) {
      return { result: "inconclusive", reason: advice(neverValid) };
    }
    const checked = tries.reduce((sum, { judged }) => sum + judged, 0);
    return verdictOf(checked, violations, "no field was changed alone after its request had succeeded");
  },
} as const satisfies Invariant;

/** The results of one kind of payload change, summed over all keys that were tested with it. */
interface Tries {
  /** The start of a message, such as `changing /amount alone`. */
  readonly what: string;
  /** What to write in the target file if the changed request is never valid. Null if it is allowed to be invalid. */
  readonly advice: string | null;
  readonly isLookAlike: boolean;
  judged: number;
  /** The number of attempts that were neither judged nor refused as invalid, such as conflicts and failures. */
  open: number;
  violation: Violation | null;
}

type Change = Pick<Tries, "what" | "advice" | "isLookAlike">;

function triesOf(history: History, mismatch: readonly ResponsePattern[]): readonly Tries[] {
  const byWhat = new Map<string, Tries>();
  for (const group of history.groups) {
    // A key with only one kind of request has no changed field to check.
    const owner = group.kinds.length > 1 && hasOrdinaryKey(group) ? ownerOf(history, group) : null;
    if (owner === null) continue;
    for (const later of withinRetention(history.contract, group)) {
      const change = isAfter(later, owner) && hasResponse(later) ? changeBetween(history, owner, later) : null;
      if (change === null || !hasResponse(later) || !isToldApart(history, later)) continue;
      const what = `${change.what} of ${group.endpoint}`;
      const tries = byWhat.get(what) ?? { ...change, judged: 0, open: 0, violation: null };
      byWhat.set(what, tries);
      count(history, tries, owner, later, mismatch);
    }
  }
  return [...byWhat.values()];
}

/**
 * Describes the single change between the key's first successful request (`owner`) and `later`. Null if it is not a
 * change that this invariant tests.
 */
function changeBetween(history: History, owner: Recorded, later: Recorded): Change | null {
  const { payload: first, reference } = owner.attempt;
  const { payload: second, endpoint } = later.attempt;
  // Skips a request with another marker, because that second difference could also cause the mismatch.
  if (later.attempt.reference !== reference) return null;
  if (isVariation(later.attempt)) return variationBetween(first, second);
  if (second.kind === "changed" && (first.kind === "original" || first.kind === "spelling")) {
    const { field } = second;
    const flag = contractFlagFor(history, later);
    const advice =
      `every request with a changed ${field} of ${endpoint} was refused as invalid: ` +
      (flag
        ? `use ${flag} if that refuses a mismatch, or name other fields in --outcome`
        : "give another valid value in `outcome`");
    return { what: `changing ${field} alone`, advice, isLookAlike: false };
  }
  if (second.kind !== "pair" || first.kind !== "pair") return null;
  if (second.index !== first.index || second.side === first.side) return null;
  const pair = `pair ${second.index + 1}`;
  const advice = `${pair} of ${endpoint} was refused as invalid every time: give two valid requests in \`different\``;
  return { what: `the ${second.side} request of ${pair}`, advice, isLookAlike: true };
}

/**
 * Describes a change to a look-alike value: from the default value, or from a long text to one with one more character.
 */
function variationBetween(first: Payload, second: Payload): Change | null {
  if (second.kind !== "changed") return null;
  const isFromLong = first.kind === "changed" && first.field === second.field && first.variation === "long";
  if (isFromLong ? second.variation !== "longer" : first.kind !== "original") return null;
  return { what: `changing ${second.field} alone (${second.variation})`, advice: null, isLookAlike: true };
}

function count(
  history: History,
  tries: Tries,
  owner: RecordedResponse,
  later: Recorded,
  mismatch: readonly ResponsePattern[],
): void {
  if (isMismatch(history.contract, later)) tries.judged += 1;
  else if (isSuccess(history, later)) {
    tries.judged += 1;
    tries.violation ??= violation([owner, later], {
      kind: "not-refused",
      message: `${tries.what} was not refused as a mismatch: ${name(later)} succeeded after ${name(owner)}`,
      expected: patternsText(mismatch),
      actual: `${later.outcome.status} ${excerpt(later.outcome.body.text)}`,
    });
  } else if (!isValidationError(history, later)) tries.open += 1;
}

function advice(tries: readonly Tries[]): string {
  return tries.flatMap((one) => one.advice ?? []).join("; ");
}
