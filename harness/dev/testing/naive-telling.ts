/** Helps brute-force checkers decide whether equal bodies prove a replay. It shares no code with the judge. */
import type { History, Recorded } from "../../model/run/history.ts";
import { groupOf, idOf, ownerOfAll, saidIn, scopes, succeeded } from "./naive.ts";

/** Whether requests like `a` got a different response body for each key. Only then do equal bodies prove a replay. */
export function areDistinguishable(history: History, a: Recorded): boolean {
  const said = (one: Recorded): string => (idOf(one) === one.attempt.reference ? "" : idOf(one));
  const alike = new Map<string, string>();
  for (const one of history.attempts) {
    if (ownerOfAll(history, groupOf(history, one)) !== one) continue;
    if (scopes.some((dimension) => one.attempt[dimension] !== a.attempt[dimension])) continue;
    if (JSON.stringify(one.attempt.payload) !== JSON.stringify(a.attempt.payload)) continue;
    if (one !== a && groupOf(history, one).some((other) => succeeded(other) && said(other) === said(a))) return false;
    alike.set(one.attempt.key ?? "", said(one));
  }
  return alike.size >= 2 && new Set(alike.values()).size === alike.size;
}

/** Whether there is a stored effect for every successful operation with this attempt's `reference`. */
export function tookEffect({ effects, attempts }: History, { attempt: { reference } }: Recorded): boolean {
  const acknowledged = attempts.filter((one) => succeeded(one) && one.attempt.reference === reference);
  const needed = new Set(acknowledged.map(({ attempt }) => attempt.operation)).size;
  return effects.known && (effects.value.get(reference)?.length ?? 0) >= needed;
}

/**
 * Whether `b` received another operation's response, given that its body names that operation. True if `b` had no
 * effect, or if that operation got the same body.
 */
export function isBorrowed(history: History, b: Recorded): boolean {
  const isSame = (one: Recorded): boolean =>
    one.attempt.reference === idOf(b) && succeeded(one) && saidIn(one) === saidIn(b);
  return !tookEffect(history, b) || history.attempts.some(isSame);
}
