/** For brute-force checkers: whether equal bodies prove one answer. It shares no code with the judge. */
import type { History, Recorded } from "../../model/run/history.ts";
import { groupOf, idOf, ownerOfAll, scopes } from "./naive.ts";

/** Did all keys with the same request get different answers? */
export function areTelling(history: History, a: Recorded): boolean {
  const alike = new Map<string, string>();
  for (const one of history.attempts) {
    if (ownerOfAll(history, groupOf(history, one)) !== one) continue;
    if (scopes.some((dimension) => one.attempt[dimension] !== a.attempt[dimension])) continue;
    if (JSON.stringify(one.attempt.payload) !== JSON.stringify(a.attempt.payload)) continue;
    alike.set(one.attempt.key ?? "", idOf(one) === one.attempt.reference ? "" : idOf(one));
  }
  return alike.size >= 2 && new Set(alike.values()).size === alike.size;
}
