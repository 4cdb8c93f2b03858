/** Caches a value that several invariants compute from one history. */
import type { History } from "../../../model/run/history.ts";

/**
 * Memoizes a function per history. The cache is keyed by the attempts, so `putAway` frees both together. Most results
 * reference the attempts.
 */
export function oncePerHistory<Value>(work: (history: History) => Value): (history: History) => Value {
  const known = new WeakMap<History["attempts"], { readonly history: History; readonly value: Value }>();
  return (history) => {
    const { attempts } = history;
    const before = known.get(attempts);
    // Also compares the history, because a copy with the same attempts may have another contract.
    if (before?.history === history) return before.value;
    const value = work(history);
    known.set(attempts, { history, value });
    return value;
  };
}
