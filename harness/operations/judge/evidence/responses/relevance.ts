/**
 * Checks whether responses alone could reveal a second execution when effects cannot be read. If all executions get the
 * same response and replays are not marked, a service that ignores keys looks correct.
 */

import type { History } from "../../../../model/run/history.ts";
import { steadyBody } from "../../../../model/run/response-values.ts";
import { endpointOf, isMarkedReplay, isSuccess, withinRetention } from "../../../../model/run/responses.ts";
import { isUnderLoad } from "../../../../model/run/shed-load.ts";
import type { ResponseFields } from "../../../../model/run/trace-ids.ts";
import { groupsWithOwnKey } from "../keys/key-group.ts";
import { idsIn, ownValues } from "./result-ids.ts";

/**
 * Whether responses distinguish a replay from a second execution. Null if there was nothing to compare, or if effects
 * are counted directly.
 */
export function tellsReplays(history: History): boolean | null {
  const downstream = history.run.books.downstream || history.run.dependencies !== undefined;
  if (countsEffects(history)) return null;
  const firstBodies = new Map<string, string>();
  let isCompared = false;
  for (const { attempts } of history.operations) {
    const successes = attempts.filter((recorded) => isSuccess(history, recorded));
    if (successes.some((success) => isMarkedReplay(history.contract, success))) return true;
    const [success] = successes;
    if (success?.attempt.payload.kind !== "original") continue;
    if (downstream && endpointOf(history, success).isDownstream) continue;
    const { reference, key, endpoint } = success.attempt;
    const { text, outline = text } = steadyBody(success.outcome.body, history.contract.replay.volatile);
    const body = outline.replaceAll(reference, "").replaceAll(key ?? "", "");
    const first = firstBodies.get(endpoint);
    if (first === undefined) firstBodies.set(endpoint, body);
    else if (first !== body) return true;
    else isCompared = true;
  }
  return isCompared ? false : null;
}

/**
 * Whether one request got successes with different ids. The ids may only identify attempts, which cannot be decided
 * without observed effects.
 */
export function hasSeveralIds(history: History): boolean {
  const isOfKeys = history.related === undefined && !history.run.isReceiver && !isUnderLoad(history.scenario);
  if (!isOfKeys || history.faults.length > 0 || countsEffects(history)) return false;
  const byKey = groupsWithOwnKey(history).map((group) =>
    withinRetention(history.contract, group).flatMap((one) => {
      const isPlain =
        one.attempt.fingerprint === group.kinds[0]?.fingerprint && one.attempt.payload.kind === "original";
      return isPlain && isSuccess(history, one) ? [one] : [];
    }),
  );
  const byIds = changesIn(byKey.map((own) => own.map((one) => idsIn(one, history.contract))));
  if (byIds !== null) return byIds;
  // No value looks like an id. Any other may then name the result, such as `payment_request_id`.
  const unmarked = byKey.map((own) => own.filter((one) => !isMarkedReplay(history.contract, one)));
  return changesIn(unmarked.map((own) => own.map((one) => ownValues(history, one)))) ?? false;
}

/** Whether no field proves one result for each key. Null: no field differs at all. */
function changesIn(byKey: readonly (readonly ResponseFields[])[]): boolean | null {
  const all = byKey.flat();
  const varies = (field: string, some: readonly ResponseFields[] = all): boolean =>
    new Set(some.flatMap((ids) => ids.get(field) ?? [])).size > 1;
  const changes = (field: string): boolean => byKey.some((own) => varies(field, own));
  if (changes("/id")) return true;
  // For fields other than `/id`: one id that differs only between keys proves that each key has one result.
  const varying = [...(all[0]?.keys() ?? [])].filter((field) => varies(field));
  const hasKeys = byKey.filter((own) => own.length > 0).length > 1;
  return varying.length === 0 ? null : hasKeys && varying.every(changes);
}

function countsEffects({ run, footprints }: History): boolean {
  return (
    run.books.effects || [...(footprints?.tallies.values() ?? [])].some((own) => own.some(({ isProof }) => isProof))
  );
}
