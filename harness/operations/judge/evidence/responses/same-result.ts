/** Recognises a replay by its ids and numbers, even if it has other wording or more fields than the first response. */

import { bodyFields } from "../../../../model/client/request-fields.ts";
import type { History, KeyGroup } from "../../../../model/run/history.ts";
import { steadyBody, wholeText } from "../../../../model/run/response-values.ts";
import type { RecordedResponse } from "../../../../model/run/responses.ts";
import { hasOrdinaryKey, ownerOf } from "../keys/key-group.ts";
import { oncePerHistory } from "../once.ts";
import { idsIn } from "./result-ids.ts";

const NUMBER = /^"?-?[\d.]+"?$/;

/** The id values in the first success of each key, by scope and field. */
const idsOfOwners = oncePerHistory((history: History) => {
  const found = new Map<string, { keys: number; readonly values: Set<string> }>();
  for (const group of history.groups) {
    const owner = hasOrdinaryKey(group) ? ownerOf(history, group) : null;
    for (const [field, value] of owner === null ? [] : idsIn(owner, history.contract)) {
      const known = found.get(placeOf(group, field)) ?? { keys: 0, values: new Set<string>() };
      found.set(placeOf(group, field), { keys: known.keys + 1, values: known.values.add(value) });
    }
  }
  return found;
});

function placeOf({ caller, endpoint, query }: Pick<KeyGroup, "caller" | "endpoint" | "query">, field: string): string {
  return JSON.stringify([caller, endpoint, query, field]);
}

/** Whether `other` repeats the first response: it has all the ids that are unique to the key, and no changed number. */
export function showsSameResult(history: History, owner: RecordedResponse, other: RecordedResponse): boolean {
  const ofOther = idsIn(other, history.contract);
  const own = [...idsIn(owner, history.contract)].filter(([field]) => {
    const known = idsOfOwners(history).get(placeOf(owner.attempt, field));
    return ofOther.has(field) && known !== undefined && known.keys > 1 && known.values.size === known.keys;
  });
  if (own.length === 0 || own.some(([field, value]) => ofOther.get(field) !== value)) return false;
  const fieldsOf = ({ outcome }: RecordedResponse) =>
    bodyFields(wholeText(steadyBody(outcome.body, history.contract.replay.volatile)) ?? "", "");
  const later = fieldsOf(other);
  return [...fieldsOf(owner)].every(([field, value]) => !NUMBER.test(value) || (later.get(field) ?? value) === value);
}
