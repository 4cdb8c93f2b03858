/**
 * Checks that one client operation causes only one operation at the payment processor. Every retry must send the same
 * provider key, and the processor must record one charge. The same applies to each call to a dependency.
 */

import { counted } from "../../../core/counted.ts";
import { isTwice, weighed } from "../../../model/judging/harm.ts";
import { mainWritesOf } from "../../../model/run/calls-of.ts";
import type { History } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { movesMoney, type OutboundCall, overwrites } from "../../../model/run/outbound.ts";
import { endpointOf, names } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { keepsDeclines } from "../evidence/calls/declines.ts";
import { keyQuestion } from "../evidence/calls/key-question.ts";
import { asksAboutKeys, dependsOnKey, isRepeatAvoidable, routeCallsOf } from "../evidence/calls/route-calls.ts";
import { effectCounter } from "../evidence/effects/effect-counts.ts";
import { nothingRemembered, type ReferenceUse } from "../evidence/effects/reference-use.ts";
import { callFindings } from "../ledger/call-findings.ts";
import { callViolations } from "../ledger/call-violations.ts";
import { type Entry, ledgerOf } from "../ledger/ledger.ts";
import { CHARGES } from "../ledger/words.ts";

export const oneDownstreamOperation = {
  id: "one-downstream-operation",
  level: "must",
  statement: "Each call of an operation to a dependency keeps its key, and takes effect at most once",

  check(history: History) {
    if (!history.calls.known) return withoutGroundTruth(history.calls);
    const violations = [...callViolations(history)];
    let { checked } = callFindings(history);
    for (const entry of ledgerOf(history)) {
      const { use } = entry;
      for (const tally of entry.tallies.filter(({ site, isMain }) => site === CHARGES && !isMain)) {
        checked += 1;
        if (isTwice(tally, entry)) violations.push(chargeWithoutEffect(history, entry, tally));
      }
      if (!Number.isFinite(entry.may)) continue;
      if (use.attempts.some((one) => endpointOf(history, one).mainCall !== undefined)) continue;
      const calls = mainWritesOf(history, use.reference);
      if (calls.length === 0) continue;
      checked += 1;
      const found =
        severalCharges(entry) ?? severalKeys(use, keepsDeclines(history.contract) ? calls : withoutDeclined(calls));
      if (found !== null) violations.push(found);
    }
    const open = violations.length === 0 ? openKey(history) : null;
    if (open !== null) return { result: "inconclusive", reason: open };
    const nothing = history.run.dependencies ? "no operation made a writing call" : "the processor was never called";
    return verdictOf(checked, violations, nothingRemembered(history, nothing));
  },
} as const satisfies Invariant;

/**
 * Why the verdict is inconclusive if a call was repeated with an undeclared key and the run asks no question about it.
 * Otherwise null.
 */
function openKey(history: History): string | null {
  if (history.outbound === null || asksAboutKeys(history)) return null;
  const route = ledgerOf(history)
    .flatMap(({ use, may }) => (Number.isFinite(may) ? routeCallsOf(history, use.reference) : []))
    .find((one) => dependsOnKey(one) && isRepeatAvoidable(history, one) && !one.effects.every(overwrites));
  if (route === undefined) return null;
  const { message, choices } = keyQuestion("the service", route.calls[0]);
  return `${message}: ${choices.map(({ when, line }) => `${when}, set ${line}`).join("; ")}`;
}

function chargeWithoutEffect(history: History, { use: { reference, attempts } }: Entry, tally: Tally): Violation {
  const { least: charged, may: due = 1 } = tally;
  const effects = effectCounter(history)?.(reference) ?? 0;
  const noun = mainWritesOf(history, reference).find((call) => !movesMoney(call))?.noun ?? "charge";
  const deed =
    noun === "charge" ? `charged ${reference} ${charged} times` : `made ${counted(charged, noun)} for ${reference}`;
  return violation(attempts, {
    ...weighed("charge-without-effect"),
    count: { noun, found: charged, due },
    message: `the processor ${deed}, but the service stored ${counted(effects, "effect")}: ${names(attempts)}`,
    expected: `at most ${counted(due, noun)}`,
    actual: `${counted(charged, noun)} in the processor's records`,
  });
}

function severalCharges(entry: Entry): Violation | null {
  const { reference, attempts, requests } = entry.use;
  const charged = entry.tallies.find(
    (tally) => tally.source === "call" && tally.isMain && isTwice(tally, entry),
  )?.least;
  if (charged === undefined) return null;
  return violation(attempts, {
    ...weighed("extra-charge"),
    count: { noun: "charge", found: charged, due: requests },
    message: `the processor charged ${reference} ${charged} times after ${counted(attempts.length, "attempt")}: ${names(attempts)}`,
    expected: `at most ${counted(requests, "charge")}`,
    actual: `${charged} charges in the processor's records`,
  });
}

/** Omits calls with a declined key. The processor would decline that key again, so a new try needs a new key. */
function withoutDeclined(calls: readonly OutboundCall[]): readonly OutboundCall[] {
  const declined = new Set(calls.filter(({ result }) => result === "declined").map(({ key }) => key));
  return calls.filter(({ key }) => key === null || !declined.has(key));
}

function severalKeys(
  { reference, attempts, requests }: ReferenceUse,
  calls: readonly OutboundCall[],
): Violation | null {
  const keys = new Set(calls.map(({ key }) => key));
  const isKeyless = keys.has(null);
  if (!isKeyless && keys.size <= requests) return null;
  const sent = [...keys].map((key) => (key === null ? "none" : JSON.stringify(key))).join(", ");
  return violation(attempts, {
    kind: isKeyless ? "missing-provider-key" : "changed-provider-key",
    message: `the processor was called ${counted(calls.length, "time")} for ${reference}, with these keys: ${sent}`,
    expected: `at most ${counted(requests, "key")}, and no call without a key`,
    actual: isKeyless ? "a call without a key" : `${keys.size} keys`,
  });
}
