/**
 * What a client wants once is one operation at the processor too: however many processes call it, they all send
 * one key, and the processor's own books show one charge. The same holds for each call to a dependency.
 */

import { counted } from "../../core/counted.ts";
import type { Call } from "../../model/run/account.ts";
import type { Downstream, History } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation, withoutGroundTruth } from "../../model/run/invariant.ts";
import { callFindings } from "../evidence/call-findings.ts";
import { callViolations } from "../evidence/call-violations.ts";
import { keepsDeclines } from "../evidence/declines.ts";
import {
  forgottenReferences,
  nothingRemembered,
  type ReferenceUse,
  rememberedReferences,
} from "../evidence/reference-use.ts";
import { endpointOf, firstSuccess, isSuccess, name, withinRetention } from "../evidence/responses.ts";
import { chargesOf } from "../evidence/took-effect.ts";

export const oneDownstreamOperation = {
  id: "one-downstream-operation",
  level: "must",
  statement: "All calls to the processor for one operation carry the same key, and it is charged at most once",

  check(history: History) {
    if (!history.downstream.known) return withoutGroundTruth(history.downstream);
    const violations = [...callViolations(history)];
    let { checked } = callFindings(history);
    for (const use of rememberedReferences(history)) {
      if (use.attempts.some((one) => endpointOf(history, one).mainCall !== undefined)) continue;
      const downstream = history.downstream.value.get(use.reference);
      const calls = downstream?.calls.filter(({ kind }) => kind === "charge") ?? [];
      if (downstream === undefined || calls.length === 0) continue;
      checked += 1;
      const found =
        severalCharges(use, downstream) ??
        severalKeys(use, keepsDeclines(history.contract) ? calls : withoutDeclined(calls));
      if (found !== null) violations.push(found);
    }
    for (const use of forgottenReferences(history)) {
      const found = chargeOfNobody(history, use);
      if (found === null) continue;
      checked += 1;
      if (found !== "none") violations.push(found);
    }
    return verdictOf(checked, violations, nothingRemembered(history, "the processor was never called"));
  },
} as const satisfies Invariant;

/**
 * After its retention a request may rightly be carried out again, with a charge and an effect of its own. A charge more
 * than that is one of which the target did not know yet when it forgot the key. Null: not to be told.
 */
function chargeOfNobody(history: History, use: ReferenceUse): Violation | "none" | null {
  const { reference, operations, attempts, requests } = use;
  const last = attempts.at(-1);
  if (!history.effects.known || last === undefined || !isSuccess(history, last)) return null;
  // It was known: what the books then hold of a second execution is the target's own affair.
  const wasKnown = operations.some((operation) => firstSuccess(history, withinRetention(history.contract, operation)));
  if (wasKnown) return null;
  const charged = chargesOf(history.downstream.known ? history.downstream.value.get(reference) : undefined);
  if (charged <= requests) return null;
  const effects = history.effects.value.get(reference)?.length ?? 0;
  if (charged <= effects) return "none";
  return violation(attempts, {
    harm: "twice",
    message: `the processor charged ${reference} ${charged} times, and the books hold ${counted(effects, "effect")}: no attempt succeeded within the retention of its key; ${attempts.slice(0, 8).map(name).join(", ")}`,
    expected: `at most ${counted(Math.max(effects, requests), "charge")}`,
    actual: `${charged} charges in the processor's books`,
  });
}

function severalCharges({ reference, attempts, requests }: ReferenceUse, downstream: Downstream): Violation | null {
  const charged = chargesOf(downstream);
  if (charged <= requests) return null;
  return violation(attempts, {
    harm: "twice",
    message: `the processor charged ${reference} ${charged} times after ${counted(attempts.length, "attempt")}: ${attempts.slice(0, 8).map(name).join(", ")}`,
    expected: `at most ${counted(requests, "charge")}`,
    actual: `${charged} charges in the processor's books`,
  });
}

/** Under the key of a declined call the processor only declines again: what is tried anew needs another one. */
function withoutDeclined(calls: readonly Call[]): readonly Call[] {
  const declined = new Set(calls.filter(({ result }) => result === "declined").map(({ key }) => key));
  return calls.filter(({ key }) => key === null || !declined.has(key));
}

function severalKeys({ reference, attempts, requests }: ReferenceUse, calls: readonly Call[]): Violation | null {
  const keys = new Set(calls.map(({ key }) => key));
  const isKeyless = keys.has(null);
  if (!isKeyless && keys.size <= requests) return null;
  const sent = [...keys].map((key) => (key === null ? "none" : JSON.stringify(key))).join(", ");
  return violation(attempts, {
    message: `the processor was called ${counted(calls.length, "time")} for ${reference}, under these keys: ${sent}`,
    expected: `at most ${counted(requests, "key")}, and never none`,
    actual: isKeyless ? "a call without a key" : `${keys.size} keys`,
  });
}
