/**
 * Without ground truth, only the response shows an execution. If all executions get the same response and replays are
 * not marked, a target that ignores keys looks like a correct one.
 */
import type { History } from "../../../model/run/history.ts";
import { endpointOf, isMarkedReplay, isSuccess } from "./responses.ts";

/**
 * Do responses distinguish a replay from a second execution? Null: there was nothing to compare, or the ground truth
 * shows it.
 */
export function tellsReplays(history: History): boolean | null {
  const { effects } = history.run.books;
  const downstream = history.run.books.downstream || history.run.dependencies !== undefined;
  if (effects || [...(history.footprints?.tallies.values() ?? [])].some((own) => own.some(({ isProof }) => isProof)))
    return null;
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
