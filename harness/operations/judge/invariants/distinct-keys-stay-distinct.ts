/** Keys that differ in length, case, or their last character are different keys and must not collide. */

import { weighed } from "../../../model/judging/harm.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { saySame } from "../../../model/run/response-values.ts";
import {
  hasResponse,
  isConflict,
  isMarkedReplay,
  isMismatch,
  isSuccess,
  isValidationError,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { describe, excerpt, excerptAround } from "../../../model/target/operation.ts";
import { wasDeclined } from "../evidence/calls/declines.ts";
import { showsResponseOf } from "../evidence/effects/own-effect.ts";
import { carries, groupsWithOwnKey, isAfter, loneFirst } from "../evidence/keys/key-group.ts";

export const distinctKeysStayDistinct = {
  id: "distinct-keys-stay-distinct",
  level: "must",
  statement: "Different keys never collide",

  check(history: History) {
    const groups = groupsWithOwnKey(history).filter(repeatsOneRequest);
    const references = new Set(history.operations.map(({ reference }) => reference));
    const violations: Violation[] = [];
    let checked = 0;
    // A collision needs at least two keys.
    for (const group of groups.length < 2 ? [] : groups) {
      if (!group.attempts.some(hasResponse)) continue;
      checked += 1;
      const found =
        mistaken(history, group) ?? markedWithoutReplay(history, group) ?? foreign(history, group, references);
      if (found) violations.push(found);
    }
    return verdictOf(checked, violations, "fewer than two keys were each used for a single request");
  },
} as const satisfies Invariant;

/** True if all attempts are byte-identical, so that none can be a mismatch or another serialization. */
function repeatsOneRequest({ kinds }: KeyGroup): boolean {
  const [first, ...others] = kinds;
  return others.every(
    ({ fingerprint, request }) => fingerprint === first?.fingerprint && request.body === first.request.body,
  );
}

/** Finds a mismatch response for a key that no other request used. */
function mistaken(history: History, group: KeyGroup): Violation | null {
  const { contract } = history;
  for (const recorded of withinRetention(contract, group)) {
    if (isConflict(contract, recorded) || !isMismatch(contract, recorded)) continue;
    if (mayBeInvalid(history, recorded) || mayBeInFlight(history, group, recorded)) continue;
    return violation([recorded], {
      kind: "new-key-refused",
      message:
        `${name(recorded)} was refused as a payload mismatch, but no other ` + `request ever used the key ${group.key}`,
      expected: "no mismatch error, because only one request used the key",
      actual: `${describe(recorded.outcome)} ${excerpt(recorded.outcome.body.text)}`,
    });
  }
  return null;
}

/**
 * Whether an apparent mismatch may really mean "in progress". That is possible if attempts overlapped and the contract
 * does not document that response.
 */
function mayBeInFlight({ contract }: History, { attempts }: KeyGroup, recorded: Recorded): boolean {
  const overlaps = (one: Recorded): boolean => one !== recorded && !isAfter(one, recorded) && !isAfter(recorded, one);
  return contract.inFlight.answers === "undocumented" && attempts.some(overlaps);
}

/**
 * Whether an apparent mismatch may really be a validation error or a decline with the same status. Only the default
 * request is known to be valid.
 */
function mayBeInvalid(history: History, recorded: Recorded): boolean {
  const { reference, payload } = recorded.attempt;
  const { kind } = payload;
  if (kind === "invalid" || wasDeclined(history, reference)) return true;
  return kind !== "original" && kind !== "spelling" && isValidationError(history, recorded);
}

/** Finds a first response that is marked as a replay. */
function markedWithoutReplay(history: History, group: KeyGroup): Violation | null {
  const { contract } = history;
  const first = loneFirst(history, group);
  if (first === null || first.attempt.forged || isMarkedReplay(contract, first) !== true) return null;
  return violation([first], {
    kind: "wrong-replay-marker",
    message:
      `${name(first)} was the first attempt with the key ${group.key}, but its response is marked as a ` +
      `replay${ofOtherKey(history, group, first)}`,
    expected: "a new response that is not marked as a replay",
    actual: `${contract.replay.marker?.header}: ${contract.replay.marker?.value}`,
  });
}

/** Finds a success that shows the marker of another operation and not its own. */
function foreign(history: History, group: KeyGroup, references: ReadonlySet<string>): Violation | null {
  for (const recorded of group.attempts) {
    if (!isSuccess(history, recorded)) continue;
    const { text } = recorded.outcome.body;
    if (text.includes(recorded.attempt.reference)) continue;
    const shown = wordsIn(text).find((word) => references.has(word) && !carries(recorded.attempt, word));
    if (shown === undefined || !showsResponseOf(history, recorded, shown)) continue;
    return violation([recorded], {
      ...weighed("foreign-response"),
      message:
        `${name(recorded)} was the only operation with the key ${group.key}, but its response shows another ` +
        `operation, ${shown}${sentWith(history, shown)}`,
      expected: `the response for ${recorded.attempt.reference}`,
      actual: excerptAround(text, shown),
    });
  }
  return null;
}

function sentWith({ operations }: History, reference: string): string {
  const keys = operations
    .filter((operation) => operation.reference === reference)
    .flatMap(({ attempts }) => attempts.flatMap(({ attempt }) => attempt.key ?? []));
  const [key, ...others] = new Set(keys);
  return key === undefined || others.length > 0 ? "" : `, which was sent with the key ${key}`;
}

/** Names the other key that got the same response, if there is exactly one. */
function ofOtherKey(history: History, group: KeyGroup, { outcome }: RecordedResponse): string {
  const others = history.groups.filter(
    (other) =>
      other !== group &&
      other.attempts.some((one) => isSuccess(history, one) && saySame(one.outcome.body, outcome.body)),
  );
  const [other, ...more] = new Set(others.map(({ key }) => key));
  return other === undefined || more.length > 0 ? "" : `: the key ${other} got the same response`;
}

function wordsIn(text: string): readonly string[] {
  return text.match(/[A-Za-z0-9_-]+/g) ?? [];
}
