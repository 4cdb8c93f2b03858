/**
 * Collects the table writes of each operation in a scenario, and decides whether they can be compared with those of the
 * sample requests.
 */

import { grouped } from "../../../core/grouped.ts";
import { callsOf } from "../../../model/run/calls-of.ts";
import { STORE_LOSSES } from "../../../model/run/fault-nature.ts";
import { requestShape } from "../../../model/run/footprint.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { movesMoney } from "../../../model/run/outbound.ts";
import { hasResponse, isRejected, isServerError, isSuccess } from "../../../model/run/responses.ts";
import { LOAD_SCENARIO } from "../../../model/run/scenario.ts";
import { AFTER_SCENARIO_MICROS } from "../../../model/run/tolerances.ts";
import type { Sample, Span, Write } from "../../../model/run/writes.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { hasOvercomeDecline, wasDeclined } from "../evidence/calls/declines.ts";
import { acceptanceByReference } from "../evidence/effects/acceptance.ts";
import { acknowledgementsByReference } from "../evidence/effects/acknowledgement.ts";
import { type ReferenceUse, referenceUses, rememberedReferences } from "../evidence/effects/reference-use.ts";
import { plainOperations } from "../evidence/responses/final-refusal.ts";
import { endOfTry } from "../evidence/tries.ts";

export interface WrittenUse extends ReferenceUse {
  readonly writes: readonly Write[];
  readonly endpoints: readonly string[];
  /** Every attempt that was not refused equals the sample requests. */
  readonly isPlain: boolean;
  /**
   * This is one default operation within its key's retention, so it must make the expected writes once or not at all.
   */
  readonly isComparable: boolean;
  /** The key can be found in rows, and is neither equal to nor part of another operation's key. */
  readonly hasOwnKey: boolean;
  /**
   * Another payload raced for the key and was not refused. A write that is attributed only by the key may come from
   * that payload.
   */
  readonly hasRival: boolean;
  /** A fault or a failure may have interrupted the operation. */
  readonly isDisturbed: boolean;
  /** A dependency failed or declined, so the operation's job may correctly have given up. */
  readonly mayHaveFailed: boolean;
  /**
   * The operation was acknowledged, and its declined call succeeded later. Its net writes must equal those of a sample.
   */
  readonly isAcceptedAfterDecline: boolean;
  /** A dependency refused the operation's call, and did not store that refusal. */
  readonly hasUnstoredRefusal: boolean;
  /** Redis may have lost its data during the operation. A repeated write then only replaces the lost one. */
  readonly hasLostRedis: boolean;
  /** The operation has no key, and may have been interrupted at a call that cannot be atomic with its writes. */
  readonly mayBeCutAtCall: boolean;
  /**
   * The period in which each acknowledged execution must have written: from the first attempt to the successful
   * response.
   */
  readonly due: readonly Span[];
  /** The number of attempts with a successful response. */
  readonly successes: number;
  /** The allowed number of executions. 0 if the operation was refused. */
  readonly allowed: number;
  /** For each attempt: the period in which it may have written to the database. */
  readonly flights: readonly Span[];
}

const FINDABLE_KEY = /^(?=.*\d)[\w-]{16,}$/;

export function writtenUses(
  history: History,
  written: ReadonlyMap<string, readonly Write[]>,
  samples: readonly Sample[],
): readonly WrittenUse[] {
  const remembered = new Set(rememberedReferences(history));
  const plain = new Set(plainOperations(history));
  const partsOfKeys = partsOfKeysIn(history);
  const isFindable = (key: string): boolean => FINDABLE_KEY.test(key) && !partsOfKeys.has(key);
  const isLikeSamples = (attempt: Attempt): boolean => {
    const { kind } = attempt.payload;
    if (kind !== "original") return kind === "spelling";
    // Skips the comparison in a load test, where requests from a data file have the same structure but different
    // values.
    if (history.scenario.id === LOAD_SCENARIO) return true;
    const shape = requestShape(attempt);
    return samples.some((one) => one.kind === "once" && one.endpoint === attempt.endpoint && one.request === shape);
  };
  const hasPlainCall = (endpoint: string): boolean =>
    history.run.endpoints[endpoint]?.keylessContract !== undefined &&
    (history.outbound?.footprints[endpoint] ?? []).some(
      (site) => site.isAwaited && (!movesMoney(site) || history.run.dependencies?.[site.dependency]?.atMostOnce),
    );
  const rivals = grouped(
    history.attempts.filter(
      (one) => one.attempt.key !== null && !isRejected(history, one) && !isLikeSamples(one.attempt),
    ),
    ({ attempt }) => attempt.key,
  );
  const losses = [...history.faults, ...history.otherFaults].filter(({ fault }) => STORE_LOSSES.includes(fault));
  return referenceUses(history).map((use) => {
    const { reference, operations, attempts, requests } = use;
    const kinds = operations.flatMap((operation) => operation.kinds);
    const endpoints = [...new Set(kinds.map(({ endpoint }) => endpoint))];
    const isPlain =
      endpoints.length === 1 &&
      (kinds.every(isLikeSamples) || attempts.every((one) => isRejected(history, one) || isLikeSamples(one.attempt)));
    const from = Math.min(...operations.map((one) => one.attempts[0]?.invokedAt ?? Infinity));
    const accepted = acceptanceByReference(history).get(reference)?.allowed ?? 0;
    const hasKeys = remembered.has(use) && kinds.every(({ key, malformed }) => key !== null && malformed === null);
    const witnesses = acknowledgementsByReference(history).get(reference)?.witnesses ?? [];
    const wonAt = witnesses.reduce((first, one) => Math.min(first, one.completedAt), Infinity);
    const isAcceptedAfterDecline = witnesses.length > 0 && hasOvercomeDecline(history, reference);
    const isValid = plain.has(use) && (isAcceptedAfterDecline || !wasDeclined(history, reference));
    // Copy each field of `use` by name. With a spread, V8 gives each object its own shape, which slows later loops.
    return {
      reference,
      operations,
      attempts,
      requests,
      writes: written.get(reference) ?? [],
      endpoints,
      isPlain,
      isComparable: isPlain && operations.length === 1 && remembered.has(use),
      hasOwnKey: isValid && kinds.every(({ key }) => isFindable(key ?? "")),
      hasRival: kinds.some(({ key }) => rivals.get(key)?.some(({ invokedAt }) => invokedAt < wonAt)),
      isDisturbed: history.faults.length > 0 || attempts.some(hasFailed) || history.resent?.has(reference) === true,
      mayHaveFailed: history.faults.some(
        (fault) => fault.fault === "processor" && operations.some(({ operation }) => operation === fault.operation),
      ),
      isAcceptedAfterDecline,
      hasUnstoredRefusal: callsOf(history, reference).some(({ isUnstored }) => isUnstored),
      hasLostRedis: losses.some((loss) => loss.until >= from && attempts.some((one) => one.completedAt >= loss.from)),
      mayBeCutAtCall: endpoints.some(hasPlainCall) && attempts.some(hasFailed),
      due: witnesses.map((one) => ({ from, until: one.completedAt })),
      successes: attempts.filter((one) => isSuccess(history, one)).length,
      allowed: hasKeys && isPlain ? Math.min(requests, accepted) : accepted && Math.max(requests, accepted),
      flights: attempts.map((one) => flightOf(history, one)),
    };
  });
}

/** The words within longer keys. A row search also finds `abc` in the key `abc:lock`, so the key `abc` is ambiguous. */
function partsOfKeysIn(history: History): ReadonlySet<string> {
  const keys = referenceUses(history).flatMap(({ operations }) => operations.flatMap(({ kinds }) => kinds));
  return new Set(keys.flatMap(({ key }) => key?.split(/[^\w-]+/).filter((word) => word !== key) ?? []));
}

function hasFailed(one: Recorded): boolean {
  return !hasResponse(one) || one.attempt.condition === "fails" || isServerError(one);
}

function flightOf(history: History, one: Recorded): Span {
  const isOver = one.outcome.kind === "refused" || isSuccess(history, one) || !hasFailed(one);
  const until = isOver ? one.completedAt : (endOfTry(history, one) ?? Infinity) + AFTER_SCENARIO_MICROS;
  return { from: one.invokedAt, until };
}

/** Whether the operation was sent once without any failure, so that it can serve as a baseline. */
export function isControl(use: WrittenUse): boolean {
  return use.attempts.length === 1 && use.isComparable && use.hasOwnKey && use.due.length > 0 && !use.isDisturbed;
}

/** Whether the operation began before any other operation of its user was acknowledged. */
export function isFirst({ attempts: [first] }: WrittenUse, all: readonly WrittenUse[]): boolean {
  return !all.some(
    ({ attempts: [other], due: [span] }) =>
      other?.attempt.caller === first?.attempt.caller && span !== undefined && span.until < (first?.invokedAt ?? 0),
  );
}
