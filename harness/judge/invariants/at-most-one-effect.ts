/** The core promise: however often a client retries, the operation takes effect at most once. */
import { counted } from "../../core/counted.ts";
import type { History, KeyGroup, Recorded } from "../../model/run/history.ts";
import {
  type Invariant,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../model/run/invariant.ts";
import {
  forgottenReferences,
  nothingRemembered,
  type ReferenceUse,
  rememberedReferences,
} from "../evidence/reference-use.ts";
import { isServerError, isSuccess, name } from "../evidence/responses.ts";
import { severalPayloads } from "../evidence/several-payloads.ts";

export const atMostOneEffect = {
  id: "at-most-one-effect",
  level: "must",
  statement: "An operation takes effect at most once, however often the client sends it",

  check(history: History) {
    if (!history.effects.known) return withoutGroundTruth(history.effects);
    const effects = history.effects.value;
    const violations: Violation[] = [];
    let checked = 0;
    for (const { reference, attempts, requests } of rememberedReferences(history)) {
      checked += 1;
      const found = effects.get(reference)?.length ?? 0;
      if (found <= requests) continue;
      violations.push(
        violation(attempts, {
          harm: "twice",
          kind: "extra-effect",
          count: { noun: "effect", found, due: requests },
          message: `${found} effects of ${reference} after ${counted(attempts.length, "attempt")}: ${mostRelevant(history, attempts).map(name).join(", ")}`,
          expected: `at most ${counted(requests, "effect")}`,
          actual: `${found} effects in the database`,
        }),
      );
    }
    for (const { group, executed } of severalPayloads(history)) {
      checked += 1;
      // The loop above has already reported several effects of a single payload.
      const found = executed.reduce((sum, reference) => sum + (effects.get(reference)?.length ?? 0), 0);
      if (executed.length > 1) violations.push(perKey(history, group, executed, found));
    }
    const late = forgottenReferences(history).find(
      ({ reference, requests }) => (effects.get(reference)?.length ?? 0) > requests,
    );
    if (violations.length === 0 && late !== undefined) return retriedTooLate(history, late);
    return verdictOf(checked, violations, nothingRemembered(history, "no operation was sent"));
  },
} as const satisfies Invariant;

/** After the retention, a second execution is correct. So it is unknown whether the target would have kept the key. */
function retriedTooLate({ contract, effects }: History, { reference, attempts }: ReferenceUse): Verdict {
  const found = effects.known ? effects.value.get(reference)?.length : 0;
  const last = attempts.at(-1);
  return {
    result: "inconclusive",
    reason:
      `${found} effects of ${reference}, but ${last === undefined ? "a retry" : name(last)} came after the ` +
      `retention of ${contract.retentionMs} ms, when a second effect is allowed: run again on a less busy machine, ` +
      "or start the target with a longer retention and set `contract.retentionMs`",
  };
}

function perKey(
  history: History,
  { key, attempts }: KeyGroup,
  references: readonly string[],
  found: number,
): Violation {
  return violation(attempts, {
    harm: "twice",
    kind: "several-payloads-executed",
    count: { noun: "effect", found, due: 1 },
    message: `${found} effects of ${references.join(" and ")}, which were all sent with the key ${key}: ${mostRelevant(history, attempts).map(name).join(", ")}`,
    expected: "at most 1 effect for the key",
    actual: `${found} effects in the database`,
  });
}

const NAMED_MAX = 8;

/**
 * Picks the attempts that most likely took effect: successes, then unknown outcomes, then refusals. Keeps their order.
 */
function mostRelevant(history: History, attempts: readonly Recorded[]): readonly Recorded[] {
  const rankOf = (one: Recorded): number => {
    if (isSuccess(history, one)) return 0;
    return one.outcome.kind !== "responded" || isServerError(one) ? 1 : 2;
  };
  const chosen = new Set([...attempts].sort((one, other) => rankOf(one) - rankOf(other)).slice(0, NAMED_MAX));
  return attempts.filter((one) => chosen.has(one));
}
