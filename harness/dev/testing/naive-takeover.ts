/**
 * Finds takeovers, in which a retry acquires the key of a stalled request. It tries every fault with every key. The
 * brute-force checkers use it, so it shares no code with the judge.
 */
import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import { certainKeys, earliestSuccess, remembered, sameRequest, succeeded, toldToWait } from "./naive-responses.ts";

export interface NaiveTakeover {
  /** All attempts that used the key that was taken over. */
  readonly all: readonly Recorded[];
  readonly window: FaultWindow;
  readonly taker: Recorded;
  readonly holders: readonly Recorded[];
  /** The attempts that succeeded while the key's holder was stalled, for example on another replica. */
  readonly successes: readonly Recorded[];
  /** Whether the fault is a pause that ended before the key could expire. */
  readonly isSafe: boolean;
}

export function naiveTakeovers(history: History): readonly NaiveTakeover[] {
  return history.faults
    .filter(({ fault }) => ["pause-replica", "kill-replica", "hang", "delay"].includes(fault))
    .flatMap((window) => certainKeys(history).flatMap((all) => naiveTakeover(history, window, all) ?? []));
}

function naiveTakeover(history: History, window: FaultWindow, all: readonly Recorded[]): NaiveTakeover | null {
  const { contract } = history;
  const attempts = remembered(contract, all);
  const isPause = window.fault === "pause-replica";
  const until = window.fault === "kill-replica" || window.fault === "hang" ? Infinity : window.until;
  const during = attempts.filter(({ completedAt }) => completedAt > window.from && completedAt < until);
  const taker = earliestSuccess(during);
  const isOverPause = (one: Recorded) =>
    one.attempt.replica === window.replica &&
    (isPause || window.fault === "kill-replica" || one.attempt.operation === window.operation) &&
    one.invokedAt < window.from &&
    one.completedAt > window.from &&
    one.outcome.kind !== "refused";
  const isHeldUp = (one: Recorded) => (isPause ? one.attempt.replica === window.replica : isOverPause(one));
  if (taker === undefined || isHeldUp(taker)) return null;
  const holders = attempts.filter(
    (one) => isOverPause(one) && one.outcome.kind !== "refused" && sameRequest(contract, one, taker),
  );
  const wasTold = during.some(
    (one) =>
      toldToWait(contract, one) &&
      !isOverPause(one) &&
      sameRequest(contract, one, taker) &&
      one.completedAt < taker.invokedAt,
  );
  if (holders.length === 0 || !wasTold) return null;
  const { retentionMs } = contract;
  const start = Math.min(...all.map(({ invokedAt }) => invokedAt));
  return {
    all,
    window,
    taker,
    holders,
    successes: during.filter((one) => succeeded(one) && !isHeldUp(one) && sameRequest(contract, one, taker)),
    isSafe:
      isPause &&
      (retentionMs === "undocumented" || (window.until < start + retentionMs * 1000 && attempts.length === all.length)),
  };
}
