/** Compares the charges and refunds of each request that fails by design, such as a sold-out booking. */
import { grouped } from "../../../core/grouped.ts";
import { dependencyCallsOf } from "../../../model/run/calls-of.ts";
import { type Balance, balanceOf } from "../../../model/run/compensation.ts";
import { STORE_LOSSES } from "../../../model/run/fault-nature.ts";
import type { History, OperationRecord, Recorded } from "../../../model/run/history.ts";
import {
  effectsIfKeyed,
  type OutboundCall,
  siteOf,
  totalOfCalls,
  totalText,
  type Undoing,
} from "../../../model/run/outbound.ts";
import { isServerError } from "../../../model/run/responses.ts";
import { isFinal, isThrottled } from "../../../model/run/retry-policy.ts";
import { THROTTLED_TRIES_MIN } from "../../../model/run/tolerances.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import { isCompensated } from "../evidence/effects/reference-use.ts";
import { faultsNear, mayHaveLostJob } from "../evidence/effects/work-doubt.ts";
import { oncePerHistory } from "../evidence/once.ts";

/**
 * - `unavoidable`: a fault hid the outcome of a call without a key, so the service had to guess.
 * - `unfinished`: the operation, or the wait for its refund, has not ended.
 * - `untied`: an unattributed call may be the missing one.
 */
export type RefundState = "even" | "never" | "twice" | "unavoidable" | "unfinished" | "untied";

export interface RefundAccount extends Balance {
  readonly operation: OperationRecord;
  readonly undoing: Undoing;
  readonly state: RefundState;
  /** All calls of the operation, in order. */
  readonly calls: readonly OutboundCall[];
}

export const refundAccounts = oncePerHistory((history): readonly RefundAccount[] =>
  history.operations.filter(isCompensated).flatMap((operation) => {
    const calls = dependencyCallsOf(history, operation.reference);
    const undoings = history.outbound?.compensation?.undoings[operation.kinds[0]?.endpoint ?? ""] ?? [];
    return undoings.flatMap((undoing) => {
      const account = { ...balanceOf(undoing, calls), operation, undoing, calls };
      return account.charges.length + account.undos.length === 0
        ? []
        : { ...account, state: stateOf(history, account) };
    });
  }),
);

export interface OddRefund {
  readonly account: RefundAccount;
  readonly found: string;
  readonly usual: string;
}

/**
 * Finds refunds whose amount differs from that of equal requests with equal charges. The amount alone proves nothing,
 * because a service may keep a fee.
 */
export function oddRefunds(history: History): readonly OddRefund[] {
  const all = refundAccounts(history).flatMap((account) => {
    const { state, charges, undos, undoing, operation } = account;
    const [charged, refunded] = [totalOfCalls(charges), totalOfCalls(undos)];
    if (state !== "even" || charged === null || refunded === null) return [];
    const { endpoint, caller } = operation.attempts[0]?.attempt ?? {};
    const kind = [endpoint, caller, siteOf(undoing.charge), charges.length, totalText(charged)].join();
    return { account, kind, found: totalText(refunded) };
  });
  return [...grouped(all, ({ kind }) => kind).values()].flatMap((equal) => {
    const [{ found: usual }] = [...grouped(equal, ({ found }) => found).values()].reduce((most, same) =>
      same.length > most.length ? same : most,
    );
    return equal.flatMap(({ account, found }) => (found === usual ? [] : { account, found, usual }));
  });
}

function stateOf(history: History, account: Omit<RefundAccount, "state">): RefundState {
  const { charges, undos, due, undoing, operation } = account;
  if (undos.length === due) return "even";
  const hasUntied = (site: string): boolean =>
    history.outbound?.calls.some((call) => !call.tie && call.result === "executed" && siteOf(call) === site) ?? false;
  if (undos.length > due) {
    if (isRepeatUnavoidable(history, undos, due)) return "unavoidable";
    return hasUntied(siteOf(undoing.charge)) ? "untied" : "twice";
  }
  if (undos.length > 0 && isRepeatUnavoidable(history, charges, undos.length)) return "unavoidable";
  if (undoing.undo && hasUntied(siteOf(undoing.undo))) return "untied";
  const isWaitOver = history.outbound?.compensation?.waitedMs !== undefined;
  return isWaitOver && !mayBeEvicted(history, account) && hasEnded(history, operation.attempts)
    ? "never"
    : "unfinished";
}

/** Whether Redis may have lost the refund's job. A data loss after the refund was overdue is no excuse. */
export function mayBeEvicted(history: History, { operation, calls }: Omit<RefundAccount, "state">): boolean {
  const { attempts, lastAt } = operation;
  if (!mayHaveLostJob(history, attempts)) return false;
  const waitedMs = history.outbound?.compensation?.waitedMs ?? Infinity;
  const dueAt = Math.max(lastAt, ...calls.map(({ at }) => at)) + waitedMs * 1000;
  return faultsNear(history, attempts).some(({ fault, from }) => STORE_LOSSES.includes(fault) && from <= dueAt);
}

/** Whether every extra call follows a response that a fault lost, or reuses a key that the provider may honour. */
function isRepeatUnavoidable({ run }: History, calls: readonly OutboundCall[], allowed: number): boolean {
  const facts = run.dependencies?.[calls[0]?.dependency ?? ""];
  if (facts === undefined || facts.honoursKeys) return false;
  if (effectsIfKeyed(calls) <= allowed) return true;
  return !facts.atMostOnce && calls.filter(({ cut }) => cut !== "after").length <= allowed;
}

/** Whether the client has learned the outcome, or got only errors until it gave up. */
function hasEnded(history: History, attempts: readonly Recorded[]): boolean {
  const isLastWord = (one: Recorded): boolean => {
    const job = jobOf(history, one);
    return job === undefined ? isFinal(history.contract, one.outcome) : job.ending !== "open";
  };
  const last = attempts.slice(-THROTTLED_TRIES_MIN);
  const keepsFailing = last.every((one) => isServerError(one) && !isThrottled(one.outcome));
  return attempts.some(isLastWord) || (last.length === THROTTLED_TRIES_MIN && keepsFailing);
}
