/** Compares the charges of each request that fails by design with the calls that take them back. */
import { type Balance, balanceOf } from "../../model/run/compensation.ts";
import type { History, OperationRecord, Recorded } from "../../model/run/history.ts";
import { type OutboundCall, siteOf, type Undoing } from "../../model/run/outbound.ts";
import { isFinal, isThrottled } from "../../model/run/retry-policy.ts";
import { THROTTLED_TRIES_MIN } from "../../model/run/tolerances.ts";
import { dependencyCallsOf } from "../evidence/calls-of.ts";
import { jobOf } from "../evidence/jobs.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { isCompensated } from "../evidence/reference-use.ts";
import { isServerError } from "../evidence/responses.ts";
import { doubtAbout } from "../evidence/work-doubt.ts";

/**
 * `unavoidable`: a fault hid the outcome of a call without a key, so the service had to guess. `unfinished`: the operation
 * or the wait for it has not ended. `untied`: a refund without a tie may be the missing one.
 */
export type RefundState = "even" | "never" | "twice" | "unavoidable" | "unfinished" | "untied";

export interface RefundAccount extends Balance {
  readonly operation: OperationRecord;
  readonly undoing: Undoing;
  readonly state: RefundState;
  /** All its calls, in order. */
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
  const isStoreLost = doubtAbout(history, { attempts: operation.attempts, isOvertaken: true }) === "store-lost";
  return isWaitOver && !isStoreLost && hasEnded(history, operation.attempts) ? "never" : "unfinished";
}

/** Each call that is too many follows one whose response a fault took away, or repeats a key that may be honoured. */
function isRepeatUnavoidable({ run }: History, calls: readonly OutboundCall[], allowed: number): boolean {
  const facts = run.dependencies?.[calls[0]?.dependency ?? ""];
  if (facts === undefined || facts.honoursKeys || facts.atMostOnce) return false;
  const distinct = new Set(calls.map((call) => call.undeclaredKey ?? call)).size;
  return Math.min(distinct, calls.filter(({ cut }) => cut !== "after").length) <= allowed;
}

/** Its client has learned the outcome, or has got only errors until it gave up. */
function hasEnded(history: History, attempts: readonly Recorded[]): boolean {
  const isLastWord = (one: Recorded): boolean => {
    const job = jobOf(history, one);
    return job === undefined ? isFinal(history.contract, one.outcome) : job.ending !== "open";
  };
  const last = attempts.slice(-THROTTLED_TRIES_MIN);
  const keepsFailing = last.every((one) => isServerError(one) && !isThrottled(one.outcome));
  return attempts.some(isLastWord) || (last.length === THROTTLED_TRIES_MIN && keepsFailing);
}
