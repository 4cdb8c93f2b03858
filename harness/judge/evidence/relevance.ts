/**
 * Without books an answer is all there is to see of an execution. Where every execution is answered alike, and no replay
 * says that it is one, a target without any keys looks like the best of them.
 */
import type { History } from "../../model/run/history.ts";
import { endpointOf, isMarkedReplay, isSuccess } from "./responses.ts";

/** Do answers tell a replay from another execution? Null: there was nothing to compare, or there are books that do. */
export function tellsReplays(history: History): boolean | null {
  const { effects } = history.run.books;
  const downstream = history.run.books.downstream || history.run.dependencies !== undefined;
  if (effects || history.footprints?.areEffects || history.footprints?.compared.size) return null;
  const firstBodies = new Map<string, string>();
  let isCompared = false;
  for (const { attempts } of history.operations) {
    const successes = attempts.filter((recorded) => isSuccess(history, recorded));
    if (successes.some((success) => isMarkedReplay(history.contract, success))) return true;
    const [success] = successes;
    if (success?.attempt.payload.kind !== "original") continue;
    if (downstream && endpointOf(history, success).isDownstream) continue;
    const { reference, key, endpoint } = success.attempt;
    const body = success.outcome.body.text.replaceAll(reference, "").replaceAll(key ?? "", "");
    const first = firstBodies.get(endpoint);
    if (first === undefined) firstBodies.set(endpoint, body);
    else if (first !== body) return true;
    else isCompared = true;
  }
  return isCompared ? false : null;
}
