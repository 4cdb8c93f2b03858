/** Caches a value that several invariants compute from one history. */
import type { History } from "../../model/run/history.ts";

/**
 * Caches the function's result for each history. The result is released together with the history's attempts
 * (`putAway`), because it mostly consists of them.
 */
export function oncePerHistory<Value>(work: (history: History) => Value): (history: History) => Value {
  const known = new WeakMap<History["attempts"], { readonly history: History; readonly value: Value }>();
  return (history) => {
    const { attempts } = history;
    const before = known.get(attempts);
    // Another history with the same attempts may have another contract.
    if (before?.history === history) return before.value;
    const value = work(history);
    known.set(attempts, { history, value });
    return value;
  };
}
