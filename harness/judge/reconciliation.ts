/**
 * Three-way reconciliation at the end of a run. For every marker it compares what the client was told, what the
 * database and the processor hold, and what the key record says. The invariants say which promise was broken. This
 * classifies every key, so that none is overlooked.
 */

import type { History } from "../model/run/history.ts";
import { describe } from "../model/target/operation.ts";
import { acceptanceByReference } from "./evidence/acceptance.ts";
import { acknowledgementsByReference } from "./evidence/acknowledgement.ts";
import { callFindings } from "./evidence/call-findings.ts";
import { falseRefusals } from "./evidence/false-refusals.ts";
import { keyAsTaken } from "./evidence/key-group.ts";
import { lastReading, sightOf, subjectsOf } from "./evidence/record-and-effect.ts";
import { type ReferenceUse, referenceUses, rememberedReferences } from "./evidence/reference-use.ts";
import { endpointOf, isConflict, isServerError, isSuccess } from "./evidence/responses.ts";
import { severalPayloads } from "./evidence/several-payloads.ts";
import { isVariation } from "./evidence/told-apart.ts";
import { areChargesCertain, chargesOf, heldOf } from "./evidence/took-effect.ts";
import { totalsOf, wrongTotalOf } from "./evidence/totals.ts";
import { type Exhaustion, isExhausted } from "./exhaustion.ts";

const CLASSES = [
  /** Acknowledged, and in the database once. */
  "exactly-once",
  /** More effects, charges, or additions to a total than requests; or another payload of its key took effect too. */
  "duplicated",
  /**
   * Acknowledged and not in the database, or not charged; charged and completed without an effect; or valid and refused
   * after a fault.
   */
  "lost",
  /** Rejected in all attempts, but in the database or charged. */
  "ghost",
  /** Certainly rejected, and not in the database. */
  "refused",
  /** The client never learned the outcome, and all sources agree on one effect or on none. */
  "resolved-unknown",
  /**
   * The client never learned the outcome, and the sources disagree or show unfinished work; or they contradict the
   * client.
   */
  "unresolved-unknown",
] as const;

export type KeyClass = (typeof CLASSES)[number];
type Counts = Readonly<Record<KeyClass, number>>;

/** A key whose outcome the history does not show, with all that is known about it. */
export interface UnresolvedKey {
  readonly scenario: string;
  readonly reference: string;
  readonly key: string | null;
  readonly lastAnswer: string;
  readonly effects: number;
  /** Null: no call to the processor is expected, or its log is not known. */
  readonly charges: number | null;
  /** Null: there is no record, or the target file names no `records`. */
  readonly record: string | null;
}

export interface Reconciliation {
  readonly counts: Counts;
  /** Keys that outlived their retention, so that a second execution was allowed. */
  readonly notCompared: number;
  readonly unresolved: readonly UnresolvedKey[];
  /** Why nothing was compared, or null. */
  readonly reason: string | null;
}

/** An empty reconciliation, with the reason why nothing was compared. */
export function notReconciled(reason: string): Reconciliation {
  return { counts: noCounts(), notCompared: 0, unresolved: [], reason };
}

export function reconcile(history: History, exhaustion: Exhaustion = new Set()): Reconciliation {
  const { effects } = history;
  if (!effects.known && !history.totals.known) return notReconciled(effects.reason);
  const counts = noCounts();
  const unresolved: UnresolvedKey[] = [];
  const uses = rememberedReferences(history);
  const evidence = evidenceOf(history, exhaustion);
  for (const use of uses) {
    const count = effectCountOf(history, use);
    if (count === null) continue;
    const holdings = holdingsOf(history, use, count);
    const found = classOf(use, holdings, evidence);
    counts[found] += 1;
    // How a target treats a value that it may refuse does not make the run inconclusive.
    const isOdd = use.attempts.every(({ attempt }) => isVariation(attempt));
    if (found === "unresolved-unknown" && !isOdd) unresolved.push(listed(history, use, holdings));
  }
  const all = referenceUses(history).length;
  return { counts, notCompared: all - uses.length, unresolved, reason: null };
}

/** Without `effects`, the totals show whether a plain request took effect. Null: nothing shows it. */
function effectCountOf(history: History, use: ReferenceUse): number | null {
  if (history.effects.known) return history.effects.value.get(use.reference)?.length ?? 0;
  const totals = totalsOf(history, use) ?? [];
  return totals.length === 0 ? null : Number(totals.some(({ state }) => state !== "missing"));
}

/** Combines the reconciliations of a whole run. */
export function together(parts: readonly Reconciliation[]): Reconciliation {
  const counts = noCounts();
  for (const part of parts) for (const name of CLASSES) counts[name] += part.counts[name];
  const compared = parts.filter(({ reason }) => reason === null);
  return {
    counts,
    notCompared: parts.reduce((sum, part) => sum + part.notCompared, 0),
    unresolved: parts.flatMap((part) => part.unresolved),
    reason: compared.length > 0 ? null : (parts[0]?.reason ?? "no scenario ran"),
  };
}

function noCounts(): Record<KeyClass, number> {
  const counts: Partial<Record<KeyClass, number>> = {};
  for (const name of CLASSES) counts[name] = 0;
  return counts as Record<KeyClass, number>;
}

/** What the invariants conclude from all attempts together, by marker. */
interface Evidence {
  /** One of several payloads that took effect under one key, or added to a total more than once. */
  readonly doubled: ReadonlySet<string>;
  readonly acknowledged: ReadonlySet<string>;
  readonly lost: ReadonlySet<string>;
  readonly ghosts: ReadonlySet<string>;
  /** Rejected in all attempts. */
  readonly rejected: ReadonlySet<string>;
  /** The last snapshot has a completed record that certainly belongs to their key, but no effect. */
  readonly withoutEffect: ReadonlySet<string>;
}

function evidenceOf(history: History, exhaustion: Exhaustion): Evidence {
  const doubled = new Set(severalPayloads(history).flatMap(({ executed }) => (executed.length > 1 ? executed : [])));
  for (const { kind, use } of callFindings(history).findings) if (kind === "twice") doubled.add(use.reference);
  const [acknowledged, lost] = [new Set<string>(), new Set(callFindings(history).sharingKeys)];
  for (const [reference, { witnesses, references }] of acknowledgementsByReference(history)) {
    for (const one of references) acknowledged.add(one);
    if (heldOf(history, witnesses, references).some(({ count }) => count < witnesses.length)) lost.add(reference);
  }
  const [ghosts, rejected] = [new Set<string>(), new Set<string>()];
  for (const [reference, { allowed, rejections }] of acceptanceByReference(history)) {
    if (allowed === 0) rejected.add(reference);
    if (rejections.length === 0) continue;
    if (heldOf(history, rejections, [reference]).some(({ count }) => count > allowed)) ghosts.add(reference);
  }
  for (const use of rememberedReferences(history)) {
    const harm = wrongTotalOf(history, use)?.harm;
    if (harm) (harm === "twice" ? doubled : lost).add(use.reference);
  }
  for (const { reference, extent, refusal, earlier } of falseRefusals(history)) {
    if (extent === "whole" || (extent === "part" && earlier === null)) ghosts.add(reference);
    else if (extent === "part" || (extent === "nothing" && !isExhausted(exhaustion, refusal))) lost.add(reference);
  }
  return { doubled, acknowledged, lost, ghosts, rejected, withoutEffect: completedWithoutEffect(history) };
}

function completedWithoutEffect(history: History): ReadonlySet<string> {
  const last = lastReading(history);
  const found = new Set<string>();
  if (last === null) return found;
  for (const subject of subjectsOf(history)) {
    const sight = sightOf(history, subject, last);
    if (sight === null || sight.effects > 0) continue;
    if (!sight.states?.every((state) => history.run.completedStates.includes(state))) continue;
    for (const reference of subject.references) found.add(reference);
  }
  return found;
}

/** What the ground truth holds for one marker. */
interface Holdings {
  readonly effects: number;
  readonly charged: number | null;
  /** Some of its requests call no processor: equal ones on two routes may have one marker. */
  readonly isPartlyCharged: boolean;
  /** Undefined: there is no record, or the target file names no `records`. */
  readonly states: readonly string[] | undefined;
  readonly isCompleted: boolean;
  readonly isInProgress: boolean;
}

function holdingsOf(history: History, use: ReferenceUse, effects: number): Holdings {
  const states = statesOf(history, use);
  const isDone = (state: string): boolean => history.run.completedStates.includes(state);
  return {
    effects,
    charged: chargedOf(history, use),
    isPartlyCharged: use.attempts.some((one) => !endpointOf(history, one).isDownstream),
    states,
    isCompleted: states?.some(isDone) ?? false,
    isInProgress: states?.some((state) => !isDone(state) && IN_PROGRESS.test(state)) ?? false,
  };
}

/** A target file names only the completed states. These usual words tell running states from failed ones. */
const IN_PROGRESS = /progress|process|pending|start|running|lock|claim|held|unknown/i;

function chargedOf(history: History, { reference, attempts }: ReferenceUse): number | null {
  const { downstream } = history;
  if (!downstream.known || !attempts.some((one) => endpointOf(history, one).isDownstream)) return null;
  return areChargesCertain(history, attempts, reference) ? chargesOf(downstream.value.get(reference)) : null;
}

function statesOf({ records, contract }: History, { operations }: ReferenceUse): readonly string[] | undefined {
  if (!records.known) return undefined;
  const keys = new Set<string>();
  for (const { kinds } of operations) for (const { key } of kinds) if (key !== null) keys.add(key);
  const found: string[] = [];
  for (const key of keys) {
    found.push(...(records.value.get(key) ?? []));
    // If the normalized key differs, the loop visits it too.
    keys.add(keyAsTaken(contract, key));
  }
  return found.length > 0 ? found : undefined;
}

function classOf({ reference, requests }: ReferenceUse, holdings: Holdings, evidence: Evidence): KeyClass {
  const { effects, charged } = holdings;
  if (effects > requests || (charged ?? 0) > requests) return "duplicated";
  if (evidence.doubled.has(reference)) return "duplicated";
  if (evidence.lost.has(reference)) return "lost";
  if ((charged ?? 0) > 0 && evidence.withoutEffect.has(reference)) return "lost";
  if (evidence.ghosts.has(reference)) return "ghost";
  if (isContradictory(holdings)) return "unresolved-unknown";
  if (evidence.acknowledged.has(reference)) return "exactly-once";
  return evidence.rejected.has(reference) && effects === 0 ? "refused" : "resolved-unknown";
}

/** The processor and the database differ, an effect's record is not completed, or the key is still in progress. */
function isContradictory(holdings: Holdings): boolean {
  const { effects, charged, isPartlyCharged, states, isCompleted, isInProgress } = holdings;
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
    effects: holdings.effects,
    charges: holdings.charged,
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
