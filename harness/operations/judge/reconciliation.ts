/**
 * Puts every key of a scenario into exactly one class, so that none is overlooked. A key counts as harmed only if a
 * violation says so. The other keys are classified by comparing the ledger with the key records.
 */

import { mainCallsOf } from "../../model/run/calls-of.ts";
import type { History, KeyGroup } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import {
  type KeyClass,
  noCounts,
  OF_HARMS,
  type Reconciliation,
  type UnresolvedKey,
} from "../../model/run/reconciliation.ts";
import { endpointOf, isConflict, isServerError, isSuccess } from "../../model/run/responses.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { RUNNING_STATE } from "../../model/target/english-words.ts";
import { HARM_IDS, type Harm } from "../../model/target/harm.ts";
import { describe } from "../../model/target/operation.ts";
import { refusedCallsOf } from "./evidence/calls/refused-calls.ts";
import { effectCounter } from "./evidence/effects/effect-counts.ts";
import type { ReferenceUse } from "./evidence/effects/reference-use.ts";
import { keyAsTaken } from "./evidence/keys/key-group.ts";
import { isVariation } from "./evidence/keys/told-apart.ts";
import { type Entry, ledgerOf } from "./ledger/ledger.ts";
import { doubtsOf } from "./ledger/questions.ts";
import { CHARGES } from "./ledger/words.ts";

/** An empty reconciliation, with the reason why nothing was compared. */
export function notReconciled(reason: string): Reconciliation {
  return { counts: noCounts(), notCompared: 0, unresolved: [], reason };
}

/** `violations` come from all invariants, including those that a documented limit covers. */
export function reconcile(history: History, violations: readonly Violation[]): Reconciliation {
  const { effects } = history;
  const counts = noCounts();
  const unresolved: UnresolvedKey[] = [];
  const harms = harmsByMarker(history, violations);
  let notCompared = 0;
  let isCounted = effects.known || history.totals.known;
  for (const entry of ledgerOf(history)) {
    const { use, tallies } = entry;
    const harmed = harmClassOf(entry, harms.get(use.reference));
    const isSeen = tallies.some(({ isProof, source }) => isProof && source !== "response");
    if (harmed === undefined && !isSeen) continue;
    isCounted ||= isSeen;
    if (harmed === undefined && !Number.isFinite(entry.may)) {
      notCompared += 1;
      continue;
    }
    const holdings = withChargeOfKey(history, use, holdingsOf(history, entry));
    // In a load test, the effect may depend on the payment. A client that gave up leaves its Checkout Session unpaid.
    const isUnpaid = isUnderLoad(history.scenario) && !entry.isAcknowledged && !holdings.isMoney && !holdings.effects;
    const found = harmed ?? classOf(history, entry, isUnpaid ? { ...holdings, charged: null } : holdings);
    counts[found] = (counts[found] ?? 0) + 1;
    // Unusual values and malformed keys never make the run inconclusive, because the service may refuse them.
    const isOdd = use.attempts.every(({ attempt }) => isVariation(attempt) || attempt.malformed !== null);
    if (found === "unresolved-unknown" && !isOdd) unresolved.push(listed(history, use, holdings));
  }
  return isCounted || effects.known ? { counts, notCompared, unresolved, reason: null } : notReconciled(effects.reason);
}

function harmsByMarker({ attempts }: History, violations: readonly Violation[]): ReadonlyMap<string, readonly Harm[]> {
  const harms = new Map<string, readonly Harm[]>();
  if (violations.length === 0) return harms;
  const markerOf = new Map(attempts.map(({ attempt }) => [attempt.id, attempt.reference]));
  for (const { harm, attempts: ids, markers = [markerOf.get(ids.at(-1) ?? "") ?? ""] } of violations) {
    if (harm !== undefined) for (const marker of markers) harms.set(marker, [...(harms.get(marker) ?? []), harm]);
  }
  return harms;
}

/**
 * The class for a key's worst harm. Stuck keys, and wrong responses other than false refusals, say nothing about the
 * effect.
 */
function harmClassOf({ told, harms: own }: Entry, harms: readonly Harm[] | undefined): KeyClass | undefined {
  if (harms === undefined) return undefined;
  const isGhost = told !== "success-and-refusal" && own.includes("wrong-answer");
  return HARM_IDS.filter((harm) => harms.includes(harm) && (harm !== "wrong-answer" || isGhost))
    .map((harm) => OF_HARMS[harm])
    .find((found) => found !== undefined);
}

/** The observed effects, charges, and key records for one operation marker. */
interface Holdings {
  /** Null if effects cannot be attributed to this marker. */
  readonly effects: number | null;
  readonly charged: number | null;
  /** False if `charged` counts calls that move no money, such as opening a Stripe Checkout Session. */
  readonly isMoney: boolean;
  /** Some requests with this marker call no processor. Equal requests on two routes may share a marker. */
  readonly isPartlyCharged: boolean;
  /** The states of the key records. Undefined if there is no record, or if the target file has no `records`. */
  readonly states: readonly string[] | undefined;
  readonly isCompleted: boolean;
  readonly isInProgress: boolean;
}

function holdingsOf(history: History, { use, tallies }: Entry): Holdings {
  const totals = tallies.filter(({ source }) => source === "total");
  const charges = tallies.find(({ source, isMain }) => source === "call" && isMain);
  const states = statesOf(history, use);
  const isDone = (state: string): boolean => history.run.completedStates.includes(state);
  const counted =
    effectCounter(history)?.(use.reference) ??
    (totals.length > 0 ? Number(totals.some(({ least }) => least > 0)) : null);
  // The rows of another payload differ from those of the samples, so they may exist without being counted.
  const others = use.attempts.filter((one) => one.attempt.payload.kind !== "original" && isSuccess(history, one));
  const uncounted = new Set(others.map(({ attempt }) => attempt.fingerprint)).size;
  const charged = charges?.least ?? 0;
  const isUncounted =
    counted !== null &&
    counted < charged &&
    charged <= counted + uncounted &&
    tallies.some(({ source, isMain, most }) => source === "table" && isMain && most >= charged);
  return {
    effects: isUncounted ? charged : counted,
    charged: charges?.least ?? null,
    isMoney: charges?.site === CHARGES,
    isPartlyCharged: use.attempts.some((one) => !endpointOf(history, one).isDownstream),
    states,
    isCompleted: states?.some(isDone) ?? false,
    isInProgress: states?.some((state) => !isDone(state) && RUNNING_STATE.test(state)) ?? false,
  };
}

/**
 * With two payloads under one key, one request may make the call for the other's effect. If the calls have no marker,
 * this compares only the totals of the key.
 */
function withChargeOfKey(history: History, { reference }: ReferenceUse, holdings: Holdings): Holdings {
  const count = effectCounter(history);
  if (!count || holdings.charged === null || holdings.charged === holdings.effects) return holdings;
  const markersOf = ({ kinds }: KeyGroup): string[] => [...new Set(kinds.map((kind) => kind.reference))];
  const markers = history.groups.map(markersOf).find((all) => all.length > 1 && all.includes(reference)) ?? [];
  const charges = markers.flatMap((one) => mainCallsOf(history, one)).filter(({ result }) => result === "executed");
  const effects = markers.reduce((sum, one) => sum + count(one), 0);
  const isOne = effects === 1 && charges.length === 1 && charges[0]?.isUnmarked;
  return isOne ? { ...holdings, charged: holdings.effects } : holdings;
}

function statesOf({ records, contract }: History, { operations }: ReferenceUse): readonly string[] | undefined {
  if (!records.known) return undefined;
  const keys = new Set<string>();
  for (const { kinds } of operations) for (const { key } of kinds) if (key !== null) keys.add(key);
  const found: string[] = [];
  for (const key of keys) {
    found.push(...(records.value.get(key) ?? []));
    // Adding to the set during iteration makes the loop also look up the normalized key.
    keys.add(keyAsTaken(contract, key));
  }
  return found.length > 0 ? found : undefined;
}

function classOf(history: History, entry: Entry, holdings: Holdings): KeyClass {
  const { harms, allowed } = entry;
  // These harms have no violation because the judge dismissed them, for example if the request may have waited beyond
  // the retention.
  if (harms.includes("twice") || harms.includes("lost") || entry.awaited || doubtsOf(entry).length > 0)
    return "undecided";
  if (isContradictory(holdings)) return "unresolved-unknown";
  if (entry.isAcknowledged) return "exactly-once";
  const calls = refusedCallsOf(history, entry.use);
  if (calls.some(({ weight }) => weight === "question")) return "undecided";
  return allowed === 0 && !holdings.effects && calls.length === 0 ? "refused" : "resolved-unknown";
}

/**
 * Whether the sources are inconsistent: charges and effects differ, an effect has no completed record, or the key is
 * still in progress.
 */
function isContradictory(holdings: Holdings): boolean {
  const { effects, charged, isPartlyCharged, states, isCompleted, isInProgress } = holdings;
  if (effects === null) return false;
  if (charged !== null && (isPartlyCharged ? charged > effects : charged !== effects)) return true;
  if (effects > 0 && states !== undefined && !isCompleted) return true;
  return effects === 0 && isInProgress;
}

function listed(history: History, { reference, attempts }: ReferenceUse, holdings: Holdings): UnresolvedKey {
  return {
    scenario: history.scenario.id,
    reference,
    key: attempts.find(({ attempt }) => attempt.key !== null)?.attempt.key ?? null,
    lastAnswer: lastResponse(history, attempts),
    effects: holdings.effects ?? 0,
    charges: holdings.isMoney ? holdings.charged : null,
    record: holdings.states?.join(", ") ?? null,
  };
}

/** The most informative response: the last success, or else the last outcome. */
function lastResponse(history: History, attempts: ReferenceUse["attempts"]): string {
  const last = attempts.findLast((one) => isSuccess(history, one)) ?? attempts.at(-1);
  if (last === undefined) return "none";
  const means = isServerError(last) ? " (server error)" : isConflict(history.contract, last) ? " (in flight)" : "";
  return `${last.attempt.id}: ${describe(last.outcome)}${means}`;
}
